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
}
