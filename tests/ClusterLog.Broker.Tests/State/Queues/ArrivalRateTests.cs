using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class ArrivalRateTests
{
    [Fact]
    public void LastMinute_OfBatchesWithAnyTimes_CountsTheRecentOnesForAMinute()
    {
        const long Now = 1_000_000;
        var rate = new ArrivalRate();
        rate.Add(1, Now, Now);
        rate.Add(2, long.MaxValue, Now);
        rate.Add(4, Now - 30_000, Now);
        rate.Add(8, Now - 60_000, Now);
        rate.Add(16, long.MinValue, Now);
        Assert.Equal((7, 3, 0), (rate.LastMinute(Now), rate.LastMinute(Now + 30_000), rate.LastMinute(Now + 60_000)));
    }
}
