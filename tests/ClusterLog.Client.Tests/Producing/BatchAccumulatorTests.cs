using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

public sealed class BatchAccumulatorTests
{
    [Fact]
    public void Append_OnceTheBatchHasLingered_WakesTheSenderOnce_WithoutATimer()
    {
        var (time, options, wakes) = (new ManualTimeProvider(), new ProducerOptions { Linger = TimeSpan.FromMilliseconds(2) }, 0);
        var accumulator = new BatchAccumulator(options, new BufferBudget(options.BufferBytesMax), time, _ => wakes++, static _ => { });
        for (var batch = 0; batch < 2; batch++)
        {
            wakes = 0;
            Assert.Equal([1, 1, 2, 2], Enumerable.Range(0, 4).Select(_ => AppendAndWait()).ToArray());
            accumulator.Release(accumulator.Take());
        }

        int AppendAndWait()
        {
            Assert.Equal(AppendResult.Appended, accumulator.TryAppend(new ProducerRecord("t", null), [], bytesMax: 100, handler: null));
            time.Advance(TimeSpan.FromMilliseconds(1));
            return wakes;
        }
    }

    [Fact]
    public void Append_WithoutALinger_IsAloneOnlyWhileTheProducerHasNoOtherBatch()
    {
        var (options, alone) = (new ProducerOptions { Linger = TimeSpan.Zero }, new List<bool>());
        var accumulator = new BatchAccumulator(options, new BufferBudget(options.BufferBytesMax), TimeProvider.System, alone.Add, static _ => { });

        var (first, second) = (AppendAndTake(accumulator), AppendAndTake(accumulator));
        accumulator.Release(first);
        accumulator.Release(second);
        AppendAndTake(accumulator);

        Assert.Equal([true, false, true], alone);
    }

    [Fact]
    public void ABatchThatIsUsedAgain_HasNothingOfItsLastLife_AndIsNotCompressedForIt()
    {
        var options = new ProducerOptions();
        var accumulator = new BatchAccumulator(options, new BufferBudget(options.BufferBytesMax), TimeProvider.System, static _ => { }, static _ => { });
        var batch = AppendAndTake(accumulator);
        var (life, settled) = (batch.Life, batch.WhenSettled());
        (batch.Attempts, batch.SentAt, batch.LastError) = (2, 1, new ClusterLogException("Lost."));
        batch.Report(new TopicPartition("t", 0), null, batch.LastError, static _ => { });
        accumulator.Release(batch);

        Assert.Same(batch, AppendAndTake(accumulator));
        batch.Compress(CompressionType.Gzip, life);

        Assert.Equal((1, 0, null, null), (batch.Count, batch.Attempts, batch.SentAt, batch.LastError));
        Assert.Equal((true, false, false, false), (settled.IsCompleted, batch.WhenSettled().IsCompleted, batch.IsReported, batch.IsCompressed));
        batch.Compress(CompressionType.Gzip, batch.Life);
        Assert.True(batch.IsCompressed);
    }

    [Fact]
    public void Append_OneSmallRecordToEachOfManyPartitions_FitsTheBuffer()
    {
        var (options, budget) = (new ProducerOptions(), new BufferBudget(1 << 20));
        var accumulators = Enumerable.Range(0, 1000)
            .Select(_ => new BatchAccumulator(options, budget, TimeProvider.System, static _ => { }, static _ => { }))
            .ToArray();

        Assert.All(accumulators, static accumulator => Assert.Equal(
            AppendResult.Appended,
            accumulator.TryAppend(new ProducerRecord("t", new byte[100]), [], bytesMax: 150, handler: null)));
    }

    private static ProducerBatch AppendAndTake(BatchAccumulator accumulator)
    {
        Assert.Equal(AppendResult.Appended, accumulator.TryAppend(new ProducerRecord("t", new byte[1000]), [], bytesMax: 1100, handler: null));
        return accumulator.Take();
    }
}
