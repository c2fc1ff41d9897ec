using ClusterLog.Client.Queues;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Queues;

public sealed class PrefetchTests
{
    [Theory]
    [InlineData(10, 3, 10)]
    [InlineData(10, 25, 25)]
    [InlineData(10, 1_000, 40)]
    [InlineData(0, 1_000, 0)]
    public void OnTaken_SoManyInAPeriod_HasAsManyWaitUntilHandlersAreSlow(int least, int taken, int waiting)
    {
        var time = new ManualTimeProvider();
        var prefetch = new Prefetch(least, time);
        time.Advance(TimeSpan.FromMilliseconds(20));
        prefetch.OnTaken(taken);
        Assert.Equal(waiting, prefetch.Records);

        time.Advance(TimeSpan.FromSeconds(10));
        prefetch.OnTaken(taken);
        Assert.Equal(least, prefetch.Records);
    }
}
