using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Partitions;

public sealed class LargeBatchTests
{
    [Fact(Timeout = 120_000)]
    public async Task Retry_OfAWholeWindowAfterARestart_GetsEveryOffset()
    {
        var cancelled = TestContext.Current.CancellationToken;
        var batches = Enumerable.Range(0, LargeBatches.Remembered).Select(i => RawFrames.Batch(7, 0, i, new string('x', LargeBatches.BytesMin)));
        await using var cluster = await TestCluster.StartAsync(1, cancelled);
        await using (var admin = cluster.CreateClient())
        {
            await admin.Admin.CreateTopicAsync("t", 1, cancellationToken: cancelled);
        }

        await ProduceAllAsync(isRetry: false);
        await cluster.StopBrokerAsync(1);
        await cluster.StartBrokerAsync(1, cancelled);
        await cluster.WaitUntilReadyAsync(cancelled);
        await ProduceAllAsync(isRetry: true);

        async Task ProduceAllAsync(bool isRetry)
        {
            await cluster.LeaderOfAsync("t", 0, cancelled);
            await using var client = await cluster.OpenRawAsync(1, cancelled);
            foreach (var (offset, batch) in batches.Index())
            {
                Assert.Equivalent(new ProduceResponse(offset, isRetry), await client.ProduceAsync("t", 0, batch));
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Table_ThatIsRestoredAtRandom_FindsTheLatestSmallAndLargeBatchesOfTheEpoch(int seed)
    {
        var (random, table, epoch) = (new Random(seed), new ProducerTable(), 0);
        List<(AppendedBatch Batch, bool IsLarge)> sent = [];
        for (var offset = 0; offset < 1_000; offset++)
        {
            (epoch, sent) = random.Next(200) == 0 ? (epoch + 1, []) : (epoch, sent);
            sent.Add((new(sent.Count, 1, offset), random.Next(2) == 0));
            Append(table, 7, sent[^1].Batch, sent[^1].IsLarge, epoch);
            table = random.Next(10) == 0 ? Restored(table) : table;

            var expected = sent.Where(one => one.IsLarge).TakeLast(LargeBatches.Remembered).Union(sent.TakeLast(ProducerState.BatchesRemembered));
            var found = Enumerable.Range(0, offset + 1).Select(sequence => table.Find(7)!.Find(sequence, 1)).OfType<AppendedBatch>();
            Assert.Equal(expected.Select(one => one.Batch).OrderBy(batch => batch.BaseOffset), found);
        }
    }

    [Fact]
    public void LargeBatch_IsForgottenBeforeItsSequenceOccursAgain()
    {
        var table = new ProducerTable();
        Append(table, 7, new(0, 1, 0), isLarge: true);
        Append(table, 7, new(1, 1 << 30, 1), isLarge: false);

        Assert.Null(table.Find(7)!.Large);
    }

    [Fact]
    public void Table_WithTooManyProducersOfLargeBatches_ForgetsTheOldest()
    {
        var table = new ProducerTable();
        for (var id = 0; id < ProducerTable.LargeProducersMax + 2; id++)
        {
            Append(table, id, new(0, 1, id), isLarge: true);
            table = id == ProducerTable.LargeProducersMax ? Restored(table) : table;
        }

        Assert.Equal([0L, 1], table.OldestFirst.Where(one => one.Large is null).Select(one => one.ProducerId));
    }

    private static ProducerTable Restored(ProducerTable table) =>
        PartitionStateCodec.Decode(PartitionStateCodec.Encode(new PartitionState(long.MaxValue, 0, 0, 0, table))).Producers;

    private static void Append(ProducerTable table, long id, AppendedBatch batch, bool isLarge, int epoch = 0)
    {
        table.Append(id, epoch, batch);
        if (isLarge)
        {
            table.AppendLarge(id, batch);
        }
    }
}
