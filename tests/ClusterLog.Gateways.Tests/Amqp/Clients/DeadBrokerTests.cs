using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation.Features;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>`benchmarks/run amqp-gateway --only failover` kills and freezes real brokers.</summary>
public sealed class DeadBrokerTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task SessionEnd_ReleasesWhatItsConnectionsHeld_AndClosesOnlyThose()
    {
        await using var cluster = await GatewayCluster.StartAsync(1);
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Compatibility, GatewayCluster.Cancellation);
        var factory = new ConnectionFactory
        {
            HostName = GatewayCluster.Host,
            Port = cluster.AmqpPort(),
            AutomaticRecoveryEnabled = false,
        };
        await using var owner = await factory.CreateConnectionAsync();
        await using var publisher = await factory.CreateConnectionAsync();
        var (held, free) = (await owner.CreateChannelAsync(), await publisher.CreateChannelAsync(new(true, true)));
        await held.QueueDeclareAsync("mine", exclusive: true);
        await free.DeclareAsync("q");
        await free.FillAsync("q", "abc");
        await held.BasicQosAsync(0, 2, false);
        await (await held.ListenAsync("q", exclusive: true)).NextAsync();

        await cluster.CommitAsync(new AlterCatalogCommand(1, [CatalogChange.Delete(LiveSessions.KeyOf(1))]));

        await GatewayCluster.UntilAsync(() => Task.FromResult(
            !owner.IsOpen && !cluster.Brokers[0].Metadata.Snapshot.Catalog.List(Attachment.Kind).Any()));
        Assert.Equal(320, owner.CloseReason!.ReplyCode);
        await free.QueueDeclareAsync("mine", exclusive: true);
        var inbox = await free.ListenAsync("q", exclusive: true);
        Assert.True(await inbox.NextAsync() is { Body: "a", Redelivered: true });
        Assert.Equal("bc", (await inbox.NextAsync()).Body + (await inbox.NextAsync()).Body);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Consumer_WhoseBrokerCannotReachTheLeadersClientPort_IsClosedUnlessThatDeletesItsQueue()
    {
        await using var path = new PortForwarder();
        await using var cluster = await GatewayCluster.StartAsync(2, options =>
        {
            options.Topics.ReplicasDefault = 1;
            if (options.BrokerId == 2)
            {
                path.TargetPort = options.ClientListen.Port;
                options.ClientAdvertised = new(GatewayCluster.Host, path.Port);
            }
        });
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Compatibility, GatewayCluster.Cancellation);
        var factory = new ConnectionFactory
        {
            HostName = GatewayCluster.Host,
            Port = cluster.AmqpPort(),
            AutomaticRecoveryEnabled = false,
        };
        await using var blocker = await factory.CreateConnectionAsync();
        await using var other = await factory.CreateConnectionAsync();
        var (held, free) = (await blocker.CreateChannelAsync(), await other.CreateChannelAsync(new(true, true)));
        await free.DeclareAsync("q");
        await free.QueueDeclareAsync("temporary", durable: true, exclusive: false, autoDelete: true);
        await MoveToSecondBrokerAsync(cluster, "q");
        await MoveToSecondBrokerAsync(cluster, "temporary");
        var temporary = await free.ListenAsync("temporary");
        await free.FillAsync("q", "a");

        // The other consumer has been failing for longer when this one is closed.
        path.Cut();
        await held.ListenAsync("q", exclusive: true);
        await GatewayCluster.UntilAsync(() => Task.FromResult(
            !blocker.IsOpen && cluster.Brokers[0].Metadata.Snapshot.Catalog.List(Attachment.Kind).Count() == 1));
        Assert.Equal(320, blocker.CloseReason!.ReplyCode);
        Assert.Contains("client port of broker 2", blocker.CloseReason.ReplyText, StringComparison.Ordinal);

        path.Heal();
        Assert.Equal("a", (await (await free.ListenAsync("q", exclusive: true)).NextAsync()).Body);
        await free.FillAsync("temporary", "b");
        Assert.Equal("b", (await temporary.NextAsync()).Body);
    }

    private static async Task MoveToSecondBrokerAsync(GatewayCluster cluster, string queue)
    {
        var metadata = cluster.Brokers[0].Metadata;
        var topic = metadata.Snapshot.Subscriptions[queue].Topic;
        var group = metadata.Snapshot.Topics[topic].Partitions[0].Group;
        await cluster.CommitAsync(new PinPartitionCommand(group, [2], DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));

        // Until the old replica has left, it can still deliver a message.
        await GatewayCluster.UntilAsync(() => Task.FromResult(
            metadata.Snapshot.Topics[topic].Partitions[0] is { Replicas: [{ Value: 2 }], Leaving: [] }));
    }
}
