using ClusterLog.Broker.Controllers.Compaction;

namespace ClusterLog.Broker.Tests.Controllers.Compaction;

public sealed class ErasureScheduleTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(8 * 3_600_000, 60)]
    public void TryTake_AfterAnErasure_WaitsForAPartOfTheShortestLag(long lagMs, int minutes)
    {
        var schedule = new ErasureSchedule();
        Assert.False(schedule.TryTake(TimeSpan.Zero));
        schedule.Add(lagMs);
        Assert.True(schedule.TryTake(TimeSpan.Zero));

        schedule.Add(lagMs);
        schedule.Add(1_000 * lagMs);
        Assert.False(schedule.TryTake(TimeSpan.FromMinutes(minutes - 0.1)));
        Assert.True(schedule.TryTake(TimeSpan.FromMinutes(minutes)));
        Assert.False(schedule.TryTake(TimeSpan.FromDays(1)));
    }
}
