using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.Copying;
using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Tests.Copying;

public sealed class CopyProgressTests
{
    private const long NowMs = 1_000_000_000;

    [Theory]
    [InlineData(1)]
    [InlineData(500)]
    public void CaughtUpAtMs_AlwaysBehind_AdvancesAndNeverClaimsTooMuch(int lag)
    {
        var timeline = new CatchUpTimeline();
        for (var now = 1; now <= 5_000; now++)
        {
            timeline.Observe(now, sourceEnd: now);
            timeline.Commit(now - lag, storedMs: 0);

            Assert.InRange(timeline.CaughtUpAtMs, now - (2 * lag), Math.Max(0, now - lag));
            Assert.InRange(timeline.Count, 1, CatchUpTimeline.ObservationsMax);
        }
    }

    [Fact]
    public void LagMs_IdleThenUnreachable_IsZeroThenGrows()
    {
        var progress = Idle();

        Assert.Equal(0, progress.LagMs(NowMs + 1_000));
        Assert.Equal(60_000, progress.LagMs(NowMs + 60_000));
    }

    [Fact]
    public void LagMs_InABacklog_IsTheAgeOfTheLastCopiedRecord()
    {
        var progress = Idle();
        progress.Advance(Read(next: 20, end: 90), new(NowMs + 60_000, NowMs + 60_000), acceptsGap: false);
        progress.LastTimestampMs = NowMs + 15_000;

        Assert.Equal(45_000, progress.LagMs(NowMs + 60_000));
    }

    [Theory]
    [InlineData(0, 600_000, 0, false)]
    [InlineData(0, 5_000, 0, true)]
    [InlineData(10_000, 600_000, 0, true)]
    [InlineData(0, 600_000, NowMs - 1, true)]
    public void IsCheckpointDue_Idle_OnlyByIntervalOutageOrAcceptance(
        long silentMs, long intervalMs, long acceptedAtMs, bool expected) =>
        Assert.Equal(expected, Idle().IsCheckpointDue(NowMs + silentMs, intervalMs, acceptedAtMs));

    [Fact]
    public void FollowLater_TheLinkLagsForAYear_TrimsOnlyOnceItHasCaughtUp()
    {
        const long YearLaterMs = NowMs + (365 * TimeSpan.MillisecondsPerDay);
        var follower = new StartFollower();
        follower.FollowLater(10, NowMs, new());
        follower.FollowLater(20, YearLaterMs, new(CaughtUpAtMs: NowMs - 1));
        Assert.Equal(0, follower.Start);

        follower.FollowLater(30, YearLaterMs, new(CaughtUpAtMs: NowMs));
        Assert.Equal(10, follower.Start);
    }

    [Fact]
    public void FollowLater_StartFromBeforeAReconnect_IsForgotten()
    {
        var follower = new StartFollower();
        follower.FollowLater(10, NowMs, new());
        follower.FollowLater(4, NowMs + 2, new(CaughtUpAtMs: NowMs + 1, ConnectedAtMs: NowMs + 1));
        follower.FollowLater(4, NowMs + 3, new(CaughtUpAtMs: NowMs + 2, ConnectedAtMs: NowMs + 1));
        Assert.Equal(4, follower.Start);
    }

    /// <summary>Caught up now, with a checkpoint from ten seconds ago.</summary>
    private static CopyProgress Idle()
    {
        var position = new MirrorPosition(0, 10, IsFenced: false, new(1, 10, NowMs - 10_000, NowMs - 10_000, 0));
        var progress = new CopyProgress(position);
        progress.Resume(position);
        progress.Advance(Read(next: 10, end: 10), new(NowMs, NowMs), acceptsGap: false);
        return progress;
    }

    private static FetchedPartition Read(long next, long end) => new(FetchOutcome.Read, new(0, end, end), [], next, 1);
}
