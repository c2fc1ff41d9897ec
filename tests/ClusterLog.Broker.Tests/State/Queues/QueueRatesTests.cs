using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class QueueRatesTests
{
    [Fact]
    public void LastMinute_OfWhatHappened_ForgetsWhatIsOlder()
    {
        var rates = new QueueRates();
        Assert.Equal(default, rates.LastMinute(1_000_000));
        rates.Add(new QueueCounts(Acked: 2), 1_000_000);
        rates.Add(new QueueCounts(Acked: 3, WorkedMs: 7), 1_045_000);
        Assert.Equal(new QueueCounts(Acked: 5, WorkedMs: 7), rates.LastMinute(1_050_000));
        Assert.Equal(new QueueCounts(Acked: 3, WorkedMs: 7), rates.LastMinute(1_070_000));

        // The same place in memory, a minute later.
        rates.Add(new QueueCounts(Acked: 1), 1_100_000);
        Assert.Equal(new QueueCounts(Acked: 1), rates.LastMinute(1_110_000));
    }

    [Fact]
    public void Since_AnyLease_IsAboutWhenItBegan()
    {
        var times = new LeaseTimes();
        Assert.Equal(0, times.Since(5, 100));
        for (var token = 10UL; token < 10_000; token += 2)
        {
            times.Add(token, (long)token * 10);
        }

        Assert.Equal(0, times.Since(9, 100_000));
        Assert.InRange(times.Since(5_001, 100_000), 50_000, 51_000);
        Assert.Equal(100_000 - 99_980, times.Since(9_998, 100_000));
        Assert.Equal(0, times.Since(9_998, 50_000));
    }
}
