using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Native producers while a topic grows with the least quiet time. A record's value is its number.</summary>
public sealed class GrowingProducerTests
{
    private const int Keys = 50;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = 120_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Flush_OfBatchesThatLingeredThroughAChange_MovesThemOnlyAfterAGrowth(bool isOrdered)
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 2, 1, Cancel);
        await using var producer = client.CreateProducer(new() { Linger = TimeSpan.FromSeconds(100) });
        List<DeliveryReport> reports = [];
        for (var number = 0; number < Keys; number++)
        {
            await producer.EnqueueAsync(RecordOf(number), reports.Add, Cancel);
        }

        await (isOrdered
            ? client.Admin.GrowTopicAsync("t", 4, cancellationToken: Cancel)
            : client.Admin.ResizeTopicAsync("t", 4, cancellationToken: Cancel));
        await producer.FlushAsync(Cancel);

        Assert.Equal(Keys, reports.Count(static report => report.Error is null));
        var read = await ReadAsync(client);
        Assert.Equal(Keys, read.Count);
        Assert.All(read, record => Assert.Equal(
            KeyHash.PartitionOf(record.Key!.Value.Span, isOrdered ? 4 : 2), record.Partition.Partition));
    }

    [Theory(Timeout = 120_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Transaction_ThatSpansAGrowth_EndsWholeAndInOrder(bool commits)
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 2, 1, Cancel);
        await using var producer = client.CreateTransactionalProducer(
            "id", new() { Producer = new() { Linger = TimeSpan.FromSeconds(100), BatchBytesMax = 1_000 } });
        await using var transaction = await producer.BeginTransactionAsync(Cancel);

        // Full batches are stored below the splits, and the last ones linger.
        var sent = Enumerable.Range(0, 500).Select(one => transaction.ProduceAsync(RecordOf(one), Cancel)).ToList();
        await Task.WhenAll(sent.Take(100));
        await client.Admin.GrowTopicAsync("t", 4, cancellationToken: Cancel);
        sent.AddRange(Enumerable.Range(500, 2_000).Select(one => transaction.ProduceAsync(RecordOf(one), Cancel)));
        await Task.WhenAll(sent.Take(1_000));
        await (commits ? transaction.CommitAsync(Cancel) : transaction.AbortAsync(Cancel));

        // It lies behind the transaction's markers, so the read below finds them.
        await using var plain = client.CreateProducer();
        await Task.WhenAll(Enumerable.Range(2_500, Keys).Select(one => plain.ProduceAsync(RecordOf(one), Cancel)));
        var first = commits ? 0 : 2_500;
        var read = await client.ConsumeAsync(new() { Topic = "t" }, Cancel)
            .Take(2_500 + Keys - first).ToListAsync(Cancel);
        AssertInOrder(cluster, read, Enumerable.Range(first, 2_500 + Keys - first));
    }

    [Fact(Timeout = 180_000)]
    [Trait("Category", "Sweep")]
    public async Task Produce_WhileTheTopicGrowsTwiceAndBrokersDie_StoresEachRecordOnceAndInOrder()
    {
        await using var cluster = await StartAsync(3);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 2, 3, Cancel);
        await using var producer = client.CreateProducer(
            new() { Linger = TimeSpan.FromMilliseconds(400), Compression = CompressionType.Lz4 });
        List<Task<DeliveryReport>> sent = [];
        var growing = GrowAsync();
        while (!growing.IsCompleted)
        {
            for (var i = 0; i < 20; i++)
            {
                sent.Add(producer.ProduceAsync(RecordOf(sent.Count), Cancel));
            }

            await Task.WhenAny(growing, Task.Delay(10, Cancel));
        }

        await growing;
        var reports = await Task.WhenAll(sent);
        var read = await ReadAsync(client);
        AssertInOrder(cluster, read, Enumerable.Range(0, sent.Count));
        Assert.Equal(
            reports.Select(static report => (report.Partition, report.Offset)),
            read.OrderBy(NumberOf).Select(static record => (record.Partition, record.Offset)));

        async Task GrowAsync()
        {
            foreach (var count in new[] { 4, 16 })
            {
                await producer.ProduceAsync(new("t") { Partition = 0 }, Cancel);
                var leader = client.Access.Metadata.Current.FindLeader(new("t", 0))?.BrokerId ?? 1;
                var growth = client.Admin.GrowTopicAsync("t", count, cancellationToken: Cancel);
                while (cluster[leader].Metadata.Snapshot.Topics["t"].Partitions.Length < count)
                {
                    await Task.Delay(5, Cancel);
                }

                await cluster.StopBrokerAsync(leader, abruptly: true);
                await cluster.StartBrokerAsync(leader, Cancel);
                await growth;
                await cluster.WaitUntilReadyAsync(Cancel);
            }
        }
    }

    private static ProducerRecord RecordOf(int number) =>
        new("t", BitConverter.GetBytes(number)) { Key = BitConverter.GetBytes(number % Keys) };

    private static int NumberOf(ConsumedRecord record) => BitConverter.ToInt32(record.Value!.Value.Span);

    private static async Task<TestCluster> StartAsync(int brokers)
    {
        var cluster = await TestCluster.StartAsync(
            brokers, Cancel, static options => options.Topics.GrowthQuietTime = TimeSpan.FromMilliseconds(100));
        await cluster.WaitUntilLevelAsync(FeatureLevel.ExactGrowth, Cancel);
        return cluster;
    }

    private static ValueTask<List<ConsumedRecord>> ReadAsync(ClusterLogClient client) => client
        .ConsumeAsync(new() { Topic = "t", UntilEnd = true }, Cancel)
        .Where(static record => record.Key is not null)
        .ToListAsync(Cancel);

    /// <summary>Each key's records ascend from parent to child, and none lies behind the split that moved it.</summary>
    private static void AssertInOrder(TestCluster cluster, List<ConsumedRecord> read, IEnumerable<int> expected)
    {
        Assert.Equal(expected, read.Select(NumberOf).Order());
        var parentsFirst = read.OrderBy(static record => record.Partition.Partition).Select(NumberOf);
        Assert.All(parentsFirst.GroupBy(static number => number % Keys), static key => Assert.Equal(key.Order(), key));

        var newest = cluster.Running.Select(static broker => broker.Metadata.Snapshot)
            .MaxBy(static one => one.Version.Value)!;
        foreach (var step in newest.Topics["t"].Config.Splits!.Steps)
        {
            Assert.DoesNotContain(read, record => record.Partition.Partition is var parent
                && parent < step.From
                && record.Offset.Value >= step.Offsets[parent]
                && KeyHash.PartitionOf(record.Key!.Value.Span, step.To) != parent);
        }
    }
}
