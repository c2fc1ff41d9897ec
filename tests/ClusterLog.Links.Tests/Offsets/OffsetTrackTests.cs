using ClusterLog.Links.Offsets;
using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Tests.Offsets;

public sealed class OffsetTrackTests
{
    [Fact]
    public void Choose_BeforeAnOffsetIsSafe_GivesTheStartAndAllowsUpToTheSourcesOffset()
    {
        var track = new OffsetTrack(At(50), readAtMs: 10, previousAtMs: 0);

        Assert.Null(track.Choose(1, start: null, end: 100));
        Assert.Equal((7, 50), RangeOf(track, start: 7, end: 100));
        Assert.Equal((7, 30), RangeOf(track, start: 7, end: 30));
        Assert.Equal((50, 50), RangeOf(track, start: 60, end: 100));
    }

    [Fact]
    public void Choose_BeyondTheEnd_ClampsAndDropsTheMetadata()
    {
        var track = new OffsetTrack(At(50), readAtMs: 10, previousAtMs: 0);
        track.Release(11);

        Assert.Equal(new(Topic: "t", 1, 0, 30, 30, ""), track.Choose(1, null, end: 30));
        Assert.Equal(new(Topic: "t", 1, 0, 50, 50, "m50"), track.Choose(1, null, end: 50));
    }

    [Fact]
    public void Choose_AfterRandomReadings_NeverPassesWorkWhoseOutputMayBeMissing()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var (random, readings, caughtUp) = (new Random(seed), new List<long> { 0, 20 }, 0);
            var track = new OffsetTrack(At(20), readAtMs: 1, previousAtMs: 0);
            for (var now = 2; now < 40; now++)
            {
                readings.Add(random.Next(8) == 0 ? random.NextInt64(readings[^1] + 1) : readings[^1] + random.Next(5));
                track.Observe(At(readings[now]), now, now - 1);
                track.Release(caughtUp = random.Next(4) == 0 ? random.Next(caughtUp, now + 2) : caughtUp);

                // The source has not been below it since a reading that the mirrors have caught up with.
                var safe = readings.Skip(Math.Max(0, caughtUp - 1)).Min();
                Assert.True(RangeOf(track, 0, long.MaxValue).Lowest <= safe, $"Seed {seed}, reading {now}.");
            }

            track.Release(long.MaxValue);
            Assert.Equal((seed, (readings[^1], readings[^1])), (seed, RangeOf(track, 0, long.MaxValue)));
        }
    }

    [Fact]
    public void Release_ReadingFromBeforeAReconnect_WaitsForALaterOne()
    {
        var track = new OffsetTrack(At(20), readAtMs: 1, previousAtMs: 0);
        track.DiscardBefore(connectedAtMs: 2);
        track.Release(caughtUpAtMs: 3);
        track.Observe(At(20), readAtMs: 4, previousAtMs: 1);
        track.Release(caughtUpAtMs: 4);
        Assert.Equal(0, RangeOf(track, 0, 99).Lowest);

        track.Release(caughtUpAtMs: 5);
        Assert.Equal((20, 20), RangeOf(track, 0, 99));
    }

    private static SourceOffset At(long offset) => new("g", "t", 0, offset, $"m{offset}");

    private static (long Lowest, long Highest) RangeOf(OffsetTrack track, long start, long end) =>
        track.Choose(1, start, end) is { } range ? (range.Lowest, range.Highest) : (-1, -1);
}
