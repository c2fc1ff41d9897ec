using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class SubscriptionRequestTests
{
    private static readonly string[] AlwaysListed =
        [.. SubscriptionSetting.All.TakeWhile(static name => name != SubscriptionSetting.RetentionAcked)];

    private static readonly KeyValuePair<string, string>[] SlowLease = [new(SubscriptionSetting.Lease, "5m")];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task CreateAlterAndDelete_OnAnyBroker_AreKnownToThePartitions()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("orders", 2, 3, Cancelled);
        await using var first = await cluster.OpenRawAsync(1, Cancelled);
        await using var second = await cluster.OpenRawAsync(2, Cancelled);

        // Nothing of one that cannot be is left behind.
        Assert.Equal(ErrorCode.UnknownTopic, (await first.TryAskAsync(Create("mails", topic: "nothing"))).Error);
        Assert.DoesNotContain("mails.dead", cluster[1].Metadata.Snapshot.Topics.Keys);

        await first.AskAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(Create("mails", starts: [0, 7]));
        Assert.Single(cluster[1].Metadata.Snapshot.Topics["mails.dead"].Partitions);
        var partition = cluster[1].Metadata.Snapshot.FindPartition("orders", 1)!;
        Assert.Equal(7, partition.Subscriptions[0].StartOf(partition));
        Assert.Equal(ErrorCode.SubscriptionAlreadyExists, (await second.TryAskAsync(Create("mails"))).Error);

        var altered = await second.AskAsync<AlterSubscriptionRequest, AlterSubscriptionResponse>(new("mails", SlowLease, 0));
        Assert.Equal(AlwaysListed, altered.Settings.Select(static setting => setting.Key));
        Assert.Contains(SlowLease[0], altered.Settings);
        Assert.Equal(
            ErrorCode.InvalidArgument,
            (await second.TryAskAsync(new AlterSubscriptionRequest("mails", [new("dead.letter.topic", "other")], 0))).Error);

        await first.AskAsync<DeleteSubscriptionRequest, DeleteSubscriptionResponse>(new("mails", 0));
        Assert.Empty(cluster[1].Metadata.Snapshot.FindPartition("orders", 0)!.Subscriptions);
        Assert.Equal(ErrorCode.UnknownSubscription, (await first.TryAskAsync(new DeleteSubscriptionRequest("mails", 0))).Error);
    }

    [Fact]
    public async Task Describe_OfSubscriptions_TellsTheFiguresOfWhatIsLedHere()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.CreateTopicAsync("orders", 2, 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        for (var record = 0; record < 5; record++)
        {
            await client.ProduceAsync("orders", 1, RawFrames.Batch(-1, -1, -1, "v"));
        }

        await client.AskAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(Create("bills", starts: [0, 2]));
        await client.AskAsync<CreateSubscriptionRequest, CreateSubscriptionResponse>(Create("mails", starts: [0, 5]));
        var all = await client.AskAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(new([]));
        Assert.Equal(["bills", "mails"], all.Subscriptions.Select(static subscription => subscription.Name));
        var bills = all.Subscriptions[0];
        Assert.Equal(("orders", AlwaysListed.Length), (bills.Topic, bills.Settings.Count));
        Assert.Equal(new SubscriptionPartition(0, 0, 0, 0, 0, 0, 0, -1), bills.Partitions[0]);
        Assert.Equal(new SubscriptionPartition(1, 2, 2, 5, 0, 0, 0, bills.Partitions[1].OldestMs), bills.Partitions[1]);
        Assert.True(bills.Partitions[1].OldestMs >= 0);
        Assert.Equal(new SubscriptionPartition(1, 5, 5, 5, 0, 0, 0, -1), all.Subscriptions[1].Partitions[1]);

        // Once something was handed out, the queue tells.
        var id = cluster[1].Metadata.Snapshot.Subscriptions["bills"].Id;
        var group = cluster[1].Metadata.Snapshot.FindPartition("orders", 1)!.Group;
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var taken = new QueueCommand(now, [new OpenChange(id, 2), new LeaseChange(id, 2, 3_600_000, 5, new(100))]);
        await cluster[1].Shards.AskAsync(group, shard =>
        {
            ((Partition)shard.Find(group)!.Machine).Queues.Table.Apply(new LogIndex(99), taken, new QueueBounds(0, 5), []);
            return true;
        });
        var one = await client.AskAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(new(["none", "bills"]));
        Assert.Equal((2, 4, 5, 2), One(Assert.Single(one.Subscriptions).Partitions[1]));

        static (long, long, long, long) One(SubscriptionPartition partition) =>
            (partition.LowWatermark, partition.Next, partition.HighWatermark, partition.Leased);
    }

    [Fact]
    public async Task Admin_OnSeveralBrokers_CreatesFromTheEndAndTellsEveryPartition()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("orders", partitions: 6, replicas: 3, Cancelled);
        await using var producer = client.CreateProducer();
        var last = await producer.ProduceAsync(new ProducerRecord("orders", "v"u8.ToArray()) { Partition = 4 }, Cancelled);
        await client.Admin.CreateSubscriptionAsync("mails", "orders", new SubscriptionOptions { From = StartPosition.Latest }, Cancelled);
        await producer.ProduceAsync(new ProducerRecord("orders", "v"u8.ToArray()) { Partition = 4 }, Cancelled);

        // Brokers that have not heard of it yet tell nothing.
        SubscriptionDescription described;
        do
        {
            described = await client.Admin.DescribeSubscriptionAsync("mails", Cancelled);
        }
        while (described.Unanswered.Count > 0);
        Assert.Equal([0, 0, 0, 0, 1, 0], described.Partitions.Select(static partition => partition.Ready));
        Assert.Equal(last.Offset.Value + 1, described.Partitions[4].Next.Value);
        Assert.NotNull(described.Partitions[4].OldestTimestamp);
    }

    private static CreateSubscriptionRequest Create(string name, string topic = "orders", params long[] starts) =>
        new(name, topic, starts, [], 0);
}
