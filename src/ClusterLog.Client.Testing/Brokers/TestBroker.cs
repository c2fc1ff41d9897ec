using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Client.FrontEnds;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Brokers;

/// <summary>One broker of a test's cluster, through any number of stops and starts: its place in the cluster, its ports and its data.</summary>
internal sealed class TestBroker(BrokerOptions options, ILoggerFactory loggers) : IAsyncDisposable
{
    private BrokerHost? _host;

    public string Address => options.ClientListen.ToString();

    public bool IsRunning => _host is not null;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        options.RunRedrive = RedriveRunner.RunAsync;
        _host ??= await BrokerHost.StartAsync(options, loggers, TimeProvider.System, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until a new cluster can do all that its version can. It gets there in steps.</summary>
    public Task WaitForClusterAsync(CancellationToken cancellationToken) =>
        WaitAsync(_host!.WaitForFeatureLevelAsync(FeatureLevel.Spoken.Highest, cancellationToken));

    /// <summary>Waits until the broker has caught up with what it has missed, and serves.</summary>
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) => WaitAsync(_host!.WaitUntilReadyAsync(cancellationToken));

    /// <param name="handsOver">Whether the others, if there are any, get the leadership of its partitions before it goes.</param>
    public async Task StopAsync(bool handsOver)
    {
        if (Interlocked.Exchange(ref _host, null) is { } host)
        {
            await host.StopAsync(new CancellationToken(canceled: !handsOver), handsOver).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync() => await StopAsync(handsOver: false).ConfigureAwait(false);

    /// <exception cref="InvalidOperationException">There is nothing to wait for any more.</exception>
    private async Task WaitAsync(Task waiting)
    {
        var failure = _host!.Failure;
        if (await Task.WhenAny(waiting, failure).ConfigureAwait(false) == failure)
        {
            var reason = await failure.ConfigureAwait(false);
            throw new InvalidOperationException($"Broker {options.BrokerId} cannot go on: {reason.Message}", reason);
        }

        await waiting.ConfigureAwait(false);
    }
}
