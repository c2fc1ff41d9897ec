using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Client.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Invoices;

/// <summary>Four workers with five handlers each, which take a fifth of a second for an invoice: 100 a second in all.</summary>
internal sealed class Office(IReadOnlyList<string> bootstrap)
{
    public const string Subscription = "write-invoices";

    // By number: an invoice whose worker crashed before its ack comes again, and to write it twice does no harm.
    private readonly ConcurrentDictionary<int, bool> _written = new();
    private readonly ConcurrentDictionary<int, bool> _crashedAt = new();

    /// <summary>Until it does, every 200th invoice fails, however often it is tried.</summary>
    public bool KnowsForeignTaxes { get; set; }

    public int Written => _written.Count;

    public int Crashes => _crashedAt.Count;

    /// <summary>Starts the workers, which go on until the token is cancelled.</summary>
    public Task[] Open(CancellationToken closing) => [.. Enumerable.Range(0, 4).Select(_ => WorkAsync(closing))];

    /// <summary>Stands for a process that is started again whenever it has crashed.</summary>
    private async Task WorkAsync(CancellationToken closing)
    {
        while (!closing.IsCancellationRequested)
        {
            var crash = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var options = new WorkerOptions { Workers = 5, StopTimeout = TimeSpan.Zero };
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddSingleton<IHostLifetime, WithoutSignals>();
            builder.Configuration["ClusterLog:Bootstrap"] = string.Join(',', bootstrap);
            builder.AddClusterLog().UseSerializer(MessageSerializer.StrictJson()).AddQueueHandler<int>(
                Subscription, (number, context) => WriteAsync(number, crash, context.CancellationToken), options);
            using var host = builder.Build();
            await host.StartAsync(CancellationToken.None);
            await crash.Task.WaitAsync(closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The connections are gone without a word. What it had comes to others when the leases run out.
            await host.Services.GetRequiredService<ClusterLogClient>().DisposeAsync();
        }
    }

    private async Task WriteAsync(int number, TaskCompletionSource crash, CancellationToken cancellationToken)
    {
        if (number % 500 == 50 && _crashedAt.TryAdd(number, true))
        {
            crash.TrySetResult();
        }

        if (number % 200 == 0 && !KnowsForeignTaxes)
        {
            throw new InvalidOperationException("There is no tax rate for Atlantis.");
        }

        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, cancellationToken);
        _written[number] = true;
    }

    /// <summary>Leaves Ctrl+C to the program, which has four hosts.</summary>
    private sealed class WithoutSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
