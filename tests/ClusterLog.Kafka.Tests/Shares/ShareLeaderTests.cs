using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Shares;

public sealed class ShareLeaderTests(KafkaCluster cluster)
{
    [Fact]
    public async Task FormerLeader_NamesTheNewOne_AndReleasesItsRecordsThere()
    {
        var queue = await RawShareMember.CreateQueueAsync(cluster, "lease=1h");
        using (var producer = cluster.Producer())
        {
            await producer.ProduceAsync(queue, new() { Value = "a" }, Cancelled);
        }

        var group = cluster.Hosts[0].Metadata.Snapshot.FindPartition(queue, 0)!.Group;
        var former = 0;
        await UntilAsync(() => (former = cluster.Services[1].Leaders.LeaderOf(group).Leader.Value) > 0);
        var (services, next) = (cluster.Services[former], (former % cluster.Size) + 1);
        using var member = new RawShareMember(cluster, queue, [queue], former);
        Assert.Equal("0:1", await member.FetchAsync());
        await UntilAsync(() => services.Shards.AskAsync(group, shard =>
        {
            shard.Find(group)!.TransferLeadership(new(next));
            return services.Leaders.LeaderOf(group).Leader.Value == next;
        }));

        var response = await member.AskAsync(member.NextFetch(new AcknowledgedRange(0, 0, [AcknowledgeType.Accept])));

        var partition = response.Topics.Single().Partitions.Single();
        Assert.Equal(KafkaError.NotLeaderOrFollower, partition.Error);
        Assert.Equal(KafkaError.NotLeaderOrFollower, partition.AcknowledgeError);
        Assert.Equal((next, next), (partition.Leader.Id, response.Nodes.Single().Id));
        Assert.Equal(cluster.Hosts[next - 1].Options.Kafka.Listen!.Port, response.Nodes[0].Port);
        using var moved = new RawShareMember(cluster, queue, [queue], next);
        Assert.Equal("0:2", await moved.FetchAsync());
    }
}
