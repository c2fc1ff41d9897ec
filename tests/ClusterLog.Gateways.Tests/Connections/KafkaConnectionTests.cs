using ClusterLog.Gateways.Tests.Access;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Protocol;
using static ClusterLog.Protocol.ConnectionRole;

namespace ClusterLog.Gateways.Tests.Connections;

[Trait("Category", "Sweep")]
public sealed class KafkaConnectionTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    [Fact]
    public async Task KafkaClient_IsListedWithItsTopicsAndGroups_AndClosed()
    {
        const string Topic = AccessScene.Own;
        var admin = cluster.Gateways.Client.Admin;
        await cluster.Scene.RestoreAsync();
        await cluster.GrantAsync(["Read Group members+", $"Read Topic {Topic}", $"Write Topic {Topic}"]);
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, ""));
        await caller.AskAsync(new ApiVersionsRequest("kgo", "1.2"));
        var batch = KafkaAccessTests.Batch();
        await caller.AskAsync(new ProduceRequest(null, -1, 60_000, [new(Topic, [new(0, batch)])]), 9);
        await caller.AskAsync(KafkaAccessTests.Fetch(Topic, Guid.Empty), 12);
        var joined = (JoinGroupResponse)await caller.AskAsync(KafkaAccessTests.Join("members1", "", Topic), 3);
        await caller.AskAsync(new HeartbeatRequest("members1", joined.Generation, joined.MemberId, null));
        await caller.AskAsync(
            new ConsumerGroupHeartbeatRequest("members2", "m", 0, null, null, 60_000, [Topic], null, null, []));

        var listed = Assert.Single(
            await admin.UntilConnectionsAsync(new() { Protocol = ConnectionProtocol.Kafka }, static _ => true));

        Assert.Equal((AccessCluster.User, "access", "kgo 1.2"), (listed.User, listed.ClientName, listed.Software));
        Assert.Equal(
            [(Producer, null), (Consumer, null), (Consumer, "members1"), (Consumer, "members2")],
            listed.Uses.Select(static use => (use.Role, use.Group)).Order());
        await admin.Connections.CloseAsync(listed.Id, null, AccessCluster.Token);
        await admin.UntilConnectionsAsync(new() { Protocol = ConnectionProtocol.Kafka }, static all => all.Count == 0);
        await Assert.ThrowsAnyAsync<IOException>(() => caller.AskAsync(new ApiVersionsRequest("kgo", "1.2")));
    }
}
