using ClusterLog.Client.Producing;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

public sealed class BatchAccumulatorTests
{
    [Fact]
    public void Append_OnceTheBatchHasLingered_WakesTheSenderOnce_WithoutATimer()
    {
        var (time, options, wakes) = (new ManualTimeProvider(), new ProducerOptions { Linger = TimeSpan.FromMilliseconds(2) }, 0);
        var accumulator = new BatchAccumulator(options, new BufferBudget(options.BufferBytesMax), time, () => wakes++, static _ => { });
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
}
