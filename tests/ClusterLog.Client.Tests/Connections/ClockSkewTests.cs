using ClusterLog.Client.Connections;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Connections;

public sealed class ClockSkewTests
{
    [Theory]
    [InlineData(0, 1_900, 1_900, 0)]
    [InlineData(9_000, 8_000, 8_000, 0)]
    [InlineData(0, 0, 60_000, 0)]
    [InlineData(0, -60_000, 0, 0)]
    [InlineData(10, -60_000, -90_000, -60_000)]
    public void Skew_IgnoresSmallErrorsSlowHandshakesAndOneWrongBroker(int roundTrip, long first, long second, long expected)
    {
        var time = new ManualTimeProvider();
        time.Advance(TimeSpan.FromDays(1));
        var (skew, startedAt, now) = (new ClockSkew(time), time.GetTimestamp(), time.GetUtcNow().ToUnixTimeMilliseconds());
        time.Advance(TimeSpan.FromMilliseconds(roundTrip));
        skew.Add(1, now + first, startedAt);
        skew.Add(2, now + second, startedAt);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(expected, skew.Milliseconds);
    }
}
