using ClusterLog.Links.Copying;
using ClusterLog.Testing;

namespace ClusterLog.Links.Tests.Copying;

public sealed class BandwidthTests
{
    private const long All = BandwidthShares.Unbounded;

    [Theory]
    [InlineData(new[] { All, 0, 0 }, new long[] { 5800, 100, 100 })]
    [InlineData(new[] { All, All, 1000 }, new long[] { 2500, 2500, 1000 })]
    [InlineData(new long[] { 0, 0 }, new long[] { 3000, 3000 })]
    public void Split_Demands_AreMetFairlyWithinTheLimit(long[] demands, long[] expected) =>
        Assert.Equal(expected, BandwidthShares.Split(6000, demands));

    [Fact]
    public async Task WaitAsync_InDebt_WaitsUntilTheShareHasPaidIt()
    {
        var time = new ManualTimeProvider();
        var bandwidth = new Bandwidth(time);
        bandwidth.Configure(limit: 30_000, brokers: 3);
        bandwidth.Spend(10_500);

        var waiting = bandwidth.WaitAsync(TestContext.Current.CancellationToken).AsTask();

        Assert.True(time.HasTimerIn(TimeSpan.FromMilliseconds(50)));
        Assert.Equal(All, bandwidth.Demand);
        time.Advance(TimeSpan.FromMilliseconds(50));
        await waiting;
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.InRange(bandwidth.Demand, 1, 5_000);
    }

    [Fact]
    public void Configure_AnOldShare_GoesBackToAnEqualSplit()
    {
        var time = new ManualTimeProvider();
        var bandwidth = new Bandwidth(time) { Share = 29_000 };
        bandwidth.Configure(limit: 30_000, brokers: 3);
        Assert.Equal(2_900, bandwidth.FetchBytesMax(partitions: 1));

        time.Advance(TimeSpan.FromMilliseconds(Bandwidth.ShareAgeMsMax + 1));
        bandwidth.Configure(limit: 30_000, brokers: 3);

        Assert.Equal(1_000, bandwidth.FetchBytesMax(partitions: 1));
    }
}
