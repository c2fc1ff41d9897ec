using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Mirrors;

/// <summary>A copy of a cluster has none of its clients, and deletes nothing because they are missing.</summary>
[Trait("Category", "Sweep")]
public sealed class CopiedClientTests : IAsyncDisposable
{
    private readonly ClusterCopies _copies = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData("restore")]
    [InlineData("link failover")]
    public async Task Copy_OfAClusterWithConsumers_KeepsAutoDeleteResourcesUntilItsOwnConsumerLeaves(string steps)
    {
        var original = await _copies.StartAsync();
        var factory = new ConnectionFactory { HostName = Host, Port = original.AmqpPort() };
        await using var connection = await factory.CreateConnectionAsync(Cancellation);
        await using var channel = await connection.CreateChannelAsync(null, Cancellation);
        await channel.BasicQosAsync(0, 1, global: false, Cancellation);
        await ConsumeAsync(channel, "busy", isExclusive: false, autoDeletes: true);
        await ConsumeAsync(channel, "private", isExclusive: true, autoDeletes: false);
        await ConsumeAsync(channel, "stream", isExclusive: false, autoDeletes: false, type: "stream");
        await original.Client.Admin.CreateTopicAsync("shared", 1, cancellationToken: Cancellation);
        await using var owner = await original.Client.Admin.Queues.CreateTemporaryAsync("shared", null, Cancellation);

        var copy = await _copies.CopyAsync(original, steps);

        Assert.Empty(Metadata(copy).Catalog.List(Attachment.Kind));
        Assert.Equal(["busy", "stream"], Metadata(copy).Subscriptions.Keys.Order(StringComparer.Ordinal));
        Assert.NotNull(ExchangeDefinition.Find(Metadata(copy).Catalog, "to-private"));
        Assert.NotNull(ExchangeDefinition.Find(Metadata(copy).Catalog, "to-busy"));
        await AttachAndLeaveAsync(copy, "busy");
        Assert.DoesNotContain("busy", Metadata(copy).Subscriptions.Keys);
        Assert.Null(ExchangeDefinition.Find(Metadata(copy).Catalog, "to-busy"));
    }

    [Fact]
    public async Task AutoDeleteMirror_ConsumerLeavesBeforeThePromotion_Stays()
    {
        var original = await _copies.StartAsync();
        await original.Client.Admin.Queues.CreateAsync("q", With("auto.delete", "true"), Cancellation);
        var standby = await _copies.CopyAsync(original, "link");
        var id = Metadata(standby).Subscriptions["q"].Id;

        await AttachAndLeaveAsync(standby, "q");

        Assert.Empty(Metadata(standby).Catalog.List(Attachment.Kind));
        Assert.Equal(id, Metadata(standby).Subscriptions["q"].Id);
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("link failover")]
    public async Task QueueWithAnIdleTimeout_InACopy_WaitsAnHourForItsApplication(string steps)
    {
        var original = await _copies.StartAsync();
        await original.Client.Admin.Queues.CreateAsync("q", null, Cancellation);
        await using var consumer = await original.Client.Admin.Queues.AttachAsync("q", false, Cancellation);
        await original.Client.Admin.AlterSubscriptionAsync("q", With("idle.timeout", "1s").Settings, Cancellation);

        var copy = await _copies.CopyAsync(original, steps);

        // A younger queue with a longer timeout shows that the copied one was overdue.
        await copy.Client.Admin.Queues.CreateAsync("local", With("idle.timeout", "2s"), Cancellation);
        await UntilAsync(() => Task.FromResult(!Metadata(copy).Subscriptions.ContainsKey("local")));
        var endMs = ExpiryRules.IdleGraceEndOf(Metadata(copy), Metadata(copy).Subscriptions["q"]);
        var left = DateTimeOffset.FromUnixTimeMilliseconds(endMs) - TimeProvider.System.GetUtcNow();
        Assert.InRange(left.TotalMinutes, 30, 61);
    }

    [Fact]
    public async Task LeasedRecord_AfterARestore_IsReadyAndHasNoDueTime()
    {
        var original = await _copies.StartAsync();
        await original.Client.Admin.Queues.CreateAsync("q", With("lease", "1h"), Cancellation);
        await using var producer = original.Client.CreateProducer();
        await producer.ProduceAsync(new("q", new byte[1]), Cancellation);
        await using var worker = original.Client.OpenWorker("q");
        Assert.Single(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancellation));

        var copy = await _copies.CopyAsync(original, "restore");

        Assert.Null(Assert.Single(await copy.Client.Admin.PeekAsync("q", null, Cancellation)).At);
    }

    private static MetadataSnapshot Metadata(GatewayCluster cluster) => cluster.Brokers[0].Metadata.Snapshot;

    private static QueueOptions With(string setting, string value) =>
        new() { Settings = new Dictionary<string, string> { [setting] = value } };

    private static async Task AttachAndLeaveAsync(GatewayCluster cluster, string queue)
    {
        var consumer = await cluster.Client.Admin.Queues.AttachAsync(queue, isExclusive: true, Cancellation);
        await consumer.DisposeAsync();
    }

    /// <summary>Consumes from a new queue, which has the only binding of an auto-delete exchange.</summary>
    private static async Task ConsumeAsync(
        IChannel channel, string queue, bool isExclusive, bool autoDeletes, string type = "classic")
    {
        Dictionary<string, object?> arguments = new() { ["x-queue-type"] = type };
        await channel.QueueDeclareAsync(
            queue, durable: true, isExclusive, autoDeletes, arguments, cancellationToken: Cancellation);
        await channel.ExchangeDeclareAsync(
            $"to-{queue}", "fanout", durable: true, autoDelete: true, cancellationToken: Cancellation);
        await channel.QueueBindAsync(queue, $"to-{queue}", "", cancellationToken: Cancellation);
        await channel.BasicConsumeAsync(queue, autoAck: false, new AsyncEventingBasicConsumer(channel), Cancellation);
    }
}
