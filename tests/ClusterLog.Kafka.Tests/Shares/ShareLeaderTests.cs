using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Wire;
using ClusterLog.Replication.Shards;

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

        const int Former = 1;
        const int Next = 2;
        await PinLeaderAsync(queue, [Former, Next, 3]);
        using var member = new RawShareMember(cluster, queue, [queue], Former);
        Assert.Equal("0:1", await member.FetchAsync());
        await PinLeaderAsync(queue, [Next, Former, 3]);

        var response = await member.AskAsync(member.NextFetch(new AcknowledgedRange(0, 0, [AcknowledgeType.Accept])));

        var partition = response.Topics.Single().Partitions.Single();
        Assert.Equal(KafkaError.NotLeaderOrFollower, partition.Error);
        Assert.Equal(KafkaError.NotLeaderOrFollower, partition.AcknowledgeError);
        Assert.Equal((Next, Next), (partition.Leader.Id, response.Nodes.Single().Id));
        Assert.Equal(cluster.Hosts[Next - 1].Options.Kafka.Listen!.Port, response.Nodes[0].Port);
        using var moved = new RawShareMember(cluster, queue, [queue], Next);
        Assert.Equal("0:2", await moved.FetchAsync());
    }

    /// <summary>After a plain transfer, the leader balancer could move the partition again at any moment.</summary>
    private async Task PinLeaderAsync(string topic, int[] brokers)
    {
        using var client = cluster.Connect();
        var request = new AlterPartitionReassignmentsRequest(60_000, true, [new(topic, [new(0, brokers)])]);
        var response = await client.AskAsync<AlterPartitionReassignmentsResponse>(request);
        Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
        await cluster.SettleAsync();

        var group = cluster.Hosts[0].Metadata.Snapshot.FindPartition(topic, 0)!.Group;
        var leader = cluster.Services[brokers[0]];
        await UntilAsync(async () =>
            await leader.Shards.AskAsync(group, shard => shard.Find(group) is { IsReadyToServe: true })
            && brokers.All(broker => cluster.Services[broker].Leaders.LeaderOf(group).Leader.Value == brokers[0]));
    }
}
