using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Groups;

public sealed class TopicRecreationTests : GroupTest
{
    [Fact(Timeout = 60_000)]
    public async Task Consume_FromLatestSinceBeforeBrokersSentIds_ReadsTheNewTopicFromItsStart()
    {
        await ProduceAsync(1);
        await using var consumer = Client.JoinGroup(Options with { WhenNotCommitted = OffsetResetPolicy.Latest });
        var reading = ReadAsync(consumer, 1);
        await Cluster.WaitUntilAsync(() => Cluster.FetchedTopics.Count > 0);
        Cluster.TopicIds["t"] = Guid.NewGuid();
        var heartbeats = Group.Heartbeats;
        await Cluster.WaitUntilAsync(() => Group.Heartbeats >= heartbeats + 2);

        lock (Cluster.Gate)
        {
            Cluster.TopicIds["t"] = Guid.NewGuid();
            Cluster.AddTopic("t", Partitions)[0].Append(Cluster.ProducedBatches.First());
            Group.ForgetTopics();
        }

        Cluster.SignalChange();
        var record = Assert.Single(await reading);
        Assert.Equal((0, Cluster.TopicIds["t"]), (record.Offset.Value, record.TopicId));
    }

    [Fact(Timeout = 60_000)]
    public async Task Create_AfterDeleteWhileTheWatchLags_IsUsableAtOnce()
    {
        Cluster.TopicIds["t"] = Guid.NewGuid();
        await using var producer = Client.CreateProducer(new ProducerOptions { Partitioner = static (_, count) => count - 1 });
        await producer.ProduceAsync(Text.Record("old", partition: null), Cancelled);
        await Cluster.WaitUntilAsync(() => Cluster.Brokers.Any(static broker => broker.Watches > 0));
        Cluster.WatchesLag = true;

        await Client.Admin.DeleteTopicAsync("t", Cancelled);
        var id = Cluster.TopicIds["t"] = Guid.NewGuid();
        await Client.Admin.CreateTopicAsync("t", 1, cancellationToken: Cancelled);
        await producer.ProduceAsync(Text.Record("new", partition: null), Cancelled);

        var read = await Text.ReadAsync(Client, new ConsumeOptions { Topic = "t", TopicId = id, UntilEnd = true });
        Assert.Equal("new", Text.Value(Assert.Single(read)));
    }
}
