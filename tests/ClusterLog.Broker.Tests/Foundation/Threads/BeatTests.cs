using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.Tests.Foundation.Threads;

public sealed class BeatTests
{
    [Theory]
    [InlineData(1_003, 250, 247)]
    [InlineData(998, 250, 252)]
    [InlineData(1_100, 1_000, 900)]
    [InlineData(1_200, 1_000, 1_050)]
    [InlineData(1_100, 20, 20)]
    [InlineData(1_100, -1, -1)]
    public void Round_GivesTheNearestBeat_ButLeavesWhatIsSoonerOrNever(long nowMs, int dueMs, int expectedMs) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expectedMs), Beat.Round(TimeSpan.FromMilliseconds(dueMs), nowMs));
}
