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
        for (var i = 0; i < 3; i++)
        {
            await producer.ProduceAsync(new ProducerRecord("t", "a"u8.ToArray()) { Partition = i }, cancel);
        }

        await cluster.WaitUntilAsync(() => cluster.Brokers.Any(broker => broker.Watches > 0));

        // Any broker can serve the client's metadata watch. The one that does leads this partition.
        var frozen = cluster.Brokers.Single(broker => broker.Watches > 0);
        var partition = frozen.Id - 1;
        var asked = cluster.MetadataRequests;
        cluster.IsHeld = (_, _) => true;
        var producing = producer.ProduceAsync(new("t", "b"u8.ToArray()) { Partition = partition }, cancel);
        await cluster.WaitUntilAsync(() => cluster.ReceivedProduces >= 4 && cluster.MetadataRequests >= asked + 3);
        Assert.Equal(0, producer.GetStatistics().Retries);

        cluster.IsHeld = (_, _) => false;
        cluster.MoveLeader(partitions[partition], (frozen.Id % 3) + 1);

        Assert.Equal(1, (await producing).Offset.Value);
        Assert.Equal(1, producer.GetStatistics().Retries);
        await cluster.WaitUntilAsync(() => cluster.Brokers.Any(broker => broker != frozen && broker.Watches > 0));
    }
}
