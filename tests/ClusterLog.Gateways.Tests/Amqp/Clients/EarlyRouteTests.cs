using System.Net;
using System.Text;
using ClusterLog.Amqp;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>Confirmed publishes through an exchange, while the test holds back their metadata sync.</summary>
public sealed class EarlyRouteTests(SharedCluster shared) : AmqpTest(shared)
{
    private const string Exchange = "amq.direct";

    [Fact]
    public async Task Publish_WhileTheSyncRuns_IsStoredButNotConfirmed()
    {
        await BindAsync("q", "k");
        await using var reader = await StartReaderAsync();

        await reader.PublishAsync("k", "a");
        await GatewayCluster.UntilAsync(async () => await One.DrainAsync("q") == "a");
        Assert.False(reader.Confirms.DrainAsync().IsCompleted);

        await reader.EndReadAsync(isCurrent: true);
        Assert.Null(reader.Confirms.Failure);
        Assert.Equal("", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Publish_SyncBringsABinding_ReachesThatQueueInOrderBeforeTheConfirm()
    {
        await BindAsync("q", "k");
        await BindAsync("late", "other");
        await using var reader = await StartReaderAsync();
        await reader.PublishAsync("k", "a");
        await reader.PublishAsync("k", "b");

        // It goes to another queue, so it waits for the copies that the first two lack.
        var third = reader.PublishAsync("other", "c");
        await One.QueueBindAsync("late", Exchange, "k");
        Assert.False(third.IsCompleted);
        reader.Sync.SetResult(true);
        await third;
        await reader.EndReadAsync(isCurrent: true);

        Assert.Null(reader.Confirms.Failure);
        Assert.Equal(("ab", "abc"), (await One.DrainAsync("q"), await One.DrainAsync("late")));
    }

    [Fact]
    public async Task Publish_SyncFails_IsNacked()
    {
        await BindAsync("q", "k");
        await using var reader = await StartReaderAsync();
        await reader.PublishAsync("k", "a");

        await reader.EndReadAsync(isCurrent: false);
        Assert.Equal(ErrorCode.MetadataNotAvailable, reader.Confirms.Failure?.Code);
    }

    [Fact]
    public async Task Publish_OnABrokerThatMayHaveMissedAnUnbind_WaitsForTheSync()
    {
        await BindAsync("q", "k");
        await using var reader = await StartReaderAsync();
        reader.State.MayRouteEarly = static () => false;

        var publishing = reader.PublishAsync("k", "a");
        await One.QueueUnbindAsync("q", Exchange, "k");
        reader.Sync.SetResult(true);
        await publishing;
        await reader.EndReadAsync(isCurrent: true);

        Assert.Equal("", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Publish_ToAnExchangeWithAnAlternate_GoesOnlyOneWay()
    {
        await One.ExchangeDeclareAsync("x", "direct", arguments: Rabbit.Table(("alternate-exchange", Exchange)));
        await BindAsync("rest", "k");
        await One.DeclareAsync("q");
        await using var reader = await StartReaderAsync();

        var publishing = reader.PublishAsync("k", "a", exchange: "x");
        await One.QueueBindAsync("q", "x", "k");
        reader.Sync.SetResult(true);
        await publishing;
        await reader.EndReadAsync(isCurrent: true);

        Assert.Equal(("a", ""), (await One.DrainAsync("q"), await One.DrainAsync("rest")));
    }

    [Fact]
    public async Task Publish_BeyondTheConnectionsLimit_DoesNotWaitForItsOwnConfirms()
    {
        await BindAsync("q", "k");
        await using var reader = await StartReaderAsync();
        await reader.PublishAsync("k", "a", bytes: int.MaxValue);
        await reader.PublishAsync("k", "b");

        var third = reader.PublishAsync("k", "c");
        Assert.False(third.IsCompleted);
        reader.Sync.SetResult(true);
        await third;
        await reader.EndReadAsync(isCurrent: true);

        Assert.Equal("abc", await One.DrainAsync("q"));
    }

    private async Task BindAsync(string queue, string key)
    {
        await One.DeclareAsync(queue);
        await One.QueueBindAsync(queue, Exchange, key);
    }

    private async Task<Reader> StartReaderAsync()
    {
        var services = Cluster.Services[0];
        var lease = await services.GetRequiredService<Callers>()
            .RentAsync(new(Session.Anonymous, IPAddress.Loopback), default);
        var host = new VirtualHost(
            Host, lease, services.GetRequiredService<ILocalBroker>(), services.GetRequiredService<TopologyCache>());
        return new(host, services.GetRequiredService<AmqpOptions>(), services.GetRequiredService<MemoryBudget>());
    }

    /// <summary>Does what a connection does with the publishes of one socket read.</summary>
    private sealed class Reader : IAsyncDisposable
    {
        private readonly VirtualHost _host;
        private readonly QueueWriter _writer;
        private readonly Publisher _publisher;

        public Reader(VirtualHost host, AmqpOptions options, MemoryBudget budget)
        {
            _host = host;
            _writer = new(host, options);
            State = new(options, budget, TimeProvider.System)
            {
                MetadataSync = Sync.Task,
                MayRouteEarly = static () => true,
            };
            _publisher = new(State, channel: 1, host, _writer);
            Confirms.IsEnabled = true;
        }

        public TaskCompletionSource<bool> Sync { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConnectionState State { get; }

        public Confirms Confirms => _publisher.Confirms;

        public Task PublishAsync(string key, string body, string exchange = Exchange, int bytes = 1)
        {
            var message = new Message(exchange, key) { Body = Encoding.UTF8.GetBytes(body) };
            return _publisher.PublishAsync(new(message, IsMandatory: false, bytes)).AsTask().WaitAsync(Rabbit.Patience);
        }

        public async Task EndReadAsync(bool isCurrent)
        {
            Sync.TrySetResult(isCurrent);
            await State.VerifyRoutesAsync();
            await Confirms.DrainAsync().WaitAsync(Rabbit.Patience);
        }

        public async ValueTask DisposeAsync()
        {
            await _writer.DisposeAsync();
            State.Dispose();
            _host.Lease.Dispose();
        }
    }
}
