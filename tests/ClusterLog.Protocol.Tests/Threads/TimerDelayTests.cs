using ClusterLog.Protocol.Threads;

namespace ClusterLog.Protocol.Tests.Threads;

public sealed class TimerDelayTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(1_000, 1)]
    [InlineData(499_001, 500)]
    public void RoundUp_AnyDelay_IsTheNextWholeMillisecond(long microseconds, long milliseconds) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(milliseconds), TimerDelay.RoundUp(TimeSpan.FromMicroseconds(microseconds)));
}
