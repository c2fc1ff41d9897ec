using ClusterLog.Client;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

[Trait("Category", "Sweep")]
public sealed class ReturningBrokerTests
{
    private const string Token = "a token of the tests";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Return_AfterAHigherIdJoinedAndLeads_MeetsIt_AndTheTwoAreAMajority()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancel, options => options.JoinToken = Token);
        await EventuallyAsync(() => cluster.Running.All(static broker => broker.Metadata.Snapshot.ClusterId != 0));
        await cluster.StopBrokerAsync(1);

        cluster.AddJoining(4, Token, 2);
        await cluster.StartBrokerAsync(4, Cancel);
        await cluster[4].WaitUntilReadyAsync(Cancel);
        await cluster[2].MetadataService.SetBrokerStateAsync(3, BrokerState.Draining, Timeout, Cancel);
        await EventuallyAsync(() => cluster[4].Metadata.Snapshot.MetadataVoters.SetEquals([1, 2, 4])
            && cluster[2].Metadata.Votes(4) && !cluster[2].Metadata.Votes(3));
        await cluster[2].MetadataService.RemoveBrokerAsync(3, Timeout, Cancel);
        await cluster.StopBrokerAsync(3);
        await EventuallyAsync(() => cluster[4].Metadata.IsLeader || TransferTo(cluster, 4));

        // What it holds, and its settings, know only of the founders, of which 3 is gone for good; and 4 dials nobody.
        await cluster.StartBrokerAsync(1, Cancel);
        await EventuallyAsync(() => cluster[1].IsConnectedTo(4));
        await cluster.WaitUntilReadyAsync(Cancel);
        Assert.Equal([1, 2, 4], cluster[1].Metadata.Snapshot.Brokers.Keys);

        await cluster.StopBrokerAsync(2, abruptly: true);
        await cluster[1].MetadataService.SetBrokerStateAsync(2, BrokerState.Draining, Timeout, Cancel);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", new CreateTopicOptions { Partitions = 1, Replicas = 1 }, Cancel);
        Assert.True(cluster[1].IsConnectedTo(4));
    }

    private static bool TransferTo(TestCluster cluster, int broker)
    {
        var target = cluster[broker].Metadata.Snapshot.MetadataReplicaOn(broker);
        foreach (var running in cluster.Running)
        {
            running.Shards.Post(GroupId.Metadata, new TransferWork(target));
        }

        return false;
    }

    private static async Task EventuallyAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(20, Cancel);
        }
    }

    private sealed class TransferWork(ReplicaId target) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(GroupId.Metadata) is { IsBeingHandedOver: false, Leads: true } replica)
            {
                replica.TransferLeadership(target);
            }
        }
    }
}
