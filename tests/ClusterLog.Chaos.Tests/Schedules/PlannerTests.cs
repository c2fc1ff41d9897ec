using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Schedules;

namespace ClusterLog.Chaos.Tests.Schedules;

public class PlannerTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void Draw_SameSeed_SameSchedule()
    {
        Assert.Equal(Draw(7).Faults, Draw(7).Faults);
        Assert.NotEqual(Draw(7).Faults, Draw(8).Faults);
    }

    [Fact]
    public void Draw_AnySeed_KeepsTheLimits() => Assert.All(Enumerable.Range(0, 50), static seed =>
    {
        var schedule = Draw(seed);
        foreach (var storm in schedule.Faults.GroupBy(static fault => fault.Storm))
        {
            var tolls = storm.Select(static fault => NemesisOf(fault).Toll).ToArray();
            Assert.True(
                tolls.Count(static toll => toll == Toll.Data) <= 1 && tolls.Count(static toll => toll == Toll.Members) <= 1,
                $"seed {seed}, storm {storm.Key}: {string.Join(", ", tolls)}");
            Assert.InRange(tolls.Count(static toll => toll == Toll.Clock), 0, 1);
            if (tolls.Contains(Toll.Exclusive))
            {
                Assert.Single(tolls, static toll => toll != Toll.Clock);
            }
        }

        Assert.All(schedule.Faults, static fault =>
        {
            Assert.InRange(fault.Broker, 1, 5);
            Assert.InRange(fault.LastsMs, NemesisOf(fault).LastsMinMs, NemesisOf(fault).LastsMaxMs);
            Assert.InRange(fault.AtMs + fault.LastsMs, 0, Planner.StormMs);
        });
    });

    [Fact]
    public void Draw_LongRun_EveryNemesisHasItsTurn() => Assert.Equal(
        NemesisTable.All.Select(static nemesis => nemesis.Name).Order(),
        Draw(1).Faults.Select(static fault => fault.Nemesis).Distinct().Order());

    [Fact]
    public void Draw_FifteenMinutesOfDisksAndClocks_HasEachSeveralTimes() => Assert.All(Enumerable.Range(0, 50), seed =>
    {
        var faults = Planner.Draw(seed, 3, NemesisTable.Find("disks-and-clocks", out _)!, Hour / 4).Faults;
        var counts = faults.CountBy(static fault => fault.Nemesis).ToDictionary();
        Assert.Equal(NemesisTable.DisksAndClocks.Order(), counts.Keys.Order());
        Assert.All(counts.Values, static count => Assert.True(count >= 5, $"only {count} times"));
    });

    [Fact]
    public void Draw_ShortRun_HasAStorm() =>
        Assert.NotEmpty(Planner.Draw(1, 3, NemesisTable.All, TimeSpan.FromSeconds(6)).Faults);

    private static Schedule Draw(int seed) => Planner.Draw(seed, 5, NemesisTable.All, Hour);

    private static Nemesis NemesisOf(PlannedFault fault) => NemesisTable.All.Single(nemesis => nemesis.Name == fault.Nemesis);
}
