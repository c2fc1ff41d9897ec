using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Producing;

public sealed class StallMonitorTests
{
    [Fact(Timeout = 60_000)]
    public async Task Produce_LeaderNeverAnswers_AsksForMetadataAndResendsOnlyOnceItIsReplaced()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new FakeCluster(3);
        var partitions = cluster.AddTopic("t", 3);
        await using var client = cluster.CreateClient(requestTimeout: TimeSpan.FromHours(1), bootstrap: 1);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("t", "a"u8.ToArray()) { Partition = 0 }, cancel);
        await cluster.WaitUntilAsync(() => cluster.Brokers.Any(broker => broker.Watches > 0));

        // Broker 1 leads the partition and serves the client's metadata watch.
        var asked = cluster.MetadataRequests;
        cluster.IsHeld = (_, _) => true;
        var producing = producer.ProduceAsync(new ProducerRecord("t", "b"u8.ToArray()) { Partition = 0 }, cancel);
        await cluster.WaitUntilAsync(() => cluster.ReceivedProduces >= 2 && cluster.MetadataRequests >= asked + 3);
        Assert.Equal(0, producer.GetStatistics().Retries);

        cluster.IsHeld = (_, _) => false;
        cluster.MoveLeader(partitions[0], 2);

        Assert.Equal(1, (await producing).Offset.Value);
        Assert.Equal(1, producer.GetStatistics().Retries);
        await cluster.WaitUntilAsync(() => cluster.Brokers.Skip(1).Any(broker => broker.Watches > 0));
    }
}
