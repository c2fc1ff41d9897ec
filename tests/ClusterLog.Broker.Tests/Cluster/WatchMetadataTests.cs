using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>What a client that waits for changes hears of real brokers.</summary>
public sealed class WatchMetadataTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Watch_WhileTopicsAndLeadersComeAndGo_TellsOfThoseThatAreFollowed()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, TestCluster.KeepLeaders);
        await cluster.CreateTopicAsync("t", partitions: 3, replicas: 3, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        var watch = new RawWatch(client, "t", "later");
        await watch.UntilAsync(() => watch.HasLeaders("t"));
        Assert.Equal(3, watch.Topics["t"].Count);
        Assert.Contains("later", watch.Heard);

        var before = watch.Topics["t"][1];
        var moving = watch.UntilAsync(() => watch.Topics["t"][1].LeaderTerm > before.LeaderTerm && watch.HasLeaders("t"));
        await TransferAsync(cluster, "t", 1, to: (before.LeaderId % 3) + 1);
        await moving;

        var creating = watch.UntilAsync(() => watch.HasLeaders("later"));
        await cluster.CreateTopicAsync("other", partitions: 1, replicas: 1, Cancelled);
        await cluster.CreateTopicAsync("later", partitions: 2, replicas: 1, Cancelled);
        await creating;
        Assert.Equal(2, watch.Topics["later"].Count);

        var deleting = watch.UntilAsync(() => !watch.Topics.ContainsKey("later"));
        await using var admin = await cluster.OpenRawAsync(2, Cancelled);
        await admin.AskAsync<DeleteTopicRequest, DeleteTopicResponse>(new("later", 0));
        await deleting;
        Assert.DoesNotContain("other", watch.Heard);
    }

    [Fact]
    public async Task Watch_ABrokerStops_ItsOwnClientsAreSentAway_AndOthersHearWhoLeadsNow()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 3, replicas: 3, Cancelled);
        await using var ofThird = await cluster.OpenRawAsync(3, Cancelled);
        await using var ofFirst = await cluster.OpenRawAsync(1, Cancelled);
        var (left, staying) = (new RawWatch(ofThird, "t"), new RawWatch(ofFirst, "t"));
        await left.UntilAsync(() => left.HasLeaders("t"));
        await staying.UntilAsync(() => staying.HasLeaders("t"));
        Assert.NotEqual(left.Last!.Source, staying.Last!.Source);

        var (leaving, following) = (left.UntilStoppedAsync(), staying.UntilAsync(
            () => staying.Topics["t"].Values.All(static partition => partition.LeaderId is 1 or 2)));
        await cluster.StopBrokerAsync(3);
        await leaving;
        await following;

        // What its earlier life has told counts for nothing.
        await cluster.StartBrokerAsync(3, Cancelled);
        await cluster[3].WaitUntilReadyAsync(Cancelled);
        await using var back = await cluster.OpenRawAsync(3, Cancelled);
        var answer = await back.AskAsync<WatchMetadataRequest, WatchMetadataResponse>(left.Next);
        Assert.Equal((true, 3), (answer.IsWhole, Assert.Single(answer.Metadata.Topics).Partitions.Count));
        Assert.NotEqual(left.Last.Source, answer.Source);
    }

    [Fact]
    public async Task Client_LeadersMoveFromBrokerToBroker_ProducesAndConsumesOn()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 3, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        var options = new ConsumeOptions { Topic = "t", FetchWaitMax = TimeSpan.FromSeconds(30) };
        await using var records = client.ConsumeAsync(options, Cancelled).GetAsyncEnumerator(Cancelled);
        for (byte i = 0; i < 6; i++)
        {
            await TransferAsync(cluster, "t", 0, to: (i % 3) + 1);
            var delivered = await producer.ProduceAsync(new ProducerRecord("t", new byte[] { i }), Cancelled);
            Assert.True(await records.MoveNextAsync());
            Assert.Equal((delivered.Offset, i), (records.Current.Offset, records.Current.Value!.Value.Span[0]));
        }
    }

    [Fact]
    public async Task Watch_HeldBack_EndsWithItsTime_WithTheNextOne_AndWhereOthersNeedItsPlace()
    {
        await using var cluster = await TestCluster.StartAsync(
            1, Cancelled, static options => options.Limits.RequestsInFlightPerConnectionMax = 2);
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        var watch = new RawWatch(client, "t");
        await watch.UntilAsync(() => watch.HasLeaders("t"));
        var answer = await client.AskAsync<WatchMetadataRequest, WatchMetadataResponse>(watch.Next with { MaxWaitMs = 1 });
        Assert.Equal((false, 0, 0), (answer.IsWhole, answer.Metadata.Topics.Count, answer.Metadata.Brokers.Count));

        await client.SendAsync(100, watch.Next);
        await client.SendAsync(101, watch.Next);
        Assert.Equal(100u, (await client.ReceiveAsync())!.Id);

        // The watch has one place, and a fetch that waits for records the other: the next one needs the watch's.
        await client.SendAsync(102, RawFrames.Fetch("t", 0, 0, minBytes: 1, waitMs: 30_000));
        await client.SendAsync(103, RawFrames.Fetch("t", 0, 0));
        Assert.Equal(101u, (await client.ReceiveAsync())!.Id);
        Assert.Equal(103u, (await client.ReceiveAsync())!.Id);
    }

    private static async Task TransferAsync(TestCluster cluster, string topic, int partition, int to)
    {
        var group = cluster[1].Metadata.Snapshot.FindPartition(topic, partition)!.Group;
        var leader = await cluster.LeaderOfAsync(topic, partition, Cancelled);
        leader.Shards.Post(group, new TransferWork(group, new ReplicaId(to)));
    }

    private sealed class TransferWork(GroupId group, ReplicaId target) : IShardWork
    {
        public void Run(Shard shard) => shard.Find(group)!.TransferLeadership(target);
    }
}
