using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class QueueRunTests
{
    private static readonly QueueRun Leased = new(10, 20, RunState.Leased) { Token = 7, At = 1_000, Deliveries = 2, Failures = 1 };

    private static readonly QueueRun Dead = new(10, 20, RunState.Dead) { At = 5, Deliveries = 1, Failures = 1, Reason = "no" };

    [Fact]
    public void Cut_OfLeasedRecords_KeepsAllButTheOffsets()
    {
        Assert.Equal(Leased with { First = 13, End = 15 }, Leased.Cut(13, 15));
        Assert.Equal(2, Leased.Cut(13, 15).Count);
    }

    [Fact]
    public void Cut_OfDeadRecords_KeepsTheirLetters() =>
        Assert.Equal(Dead with { First = 13, End = 15, At = 8 }, Dead.Cut(13, 15));

    [Fact]
    public void Continues_OfTheTwoPartsOfARun_IsTrue()
    {
        Assert.All(new[] { Leased, Dead }, run => Assert.True(run.Cut(13, 20).Continues(run.Cut(10, 13))));
        Assert.False(Leased.Cut(14, 20).Continues(Leased.Cut(10, 13)));
        Assert.False(Leased.Cut(10, 13).Continues(Leased.Cut(13, 20)));
    }

    [Fact]
    public void Continues_WhereAnythingDiffers_IsFalse()
    {
        var before = Leased.Cut(10, 13);
        var after = Leased.Cut(13, 20);
        QueueRun[] others =
        [
            after with { State = RunState.Waiting }, after with { Token = 8 }, after with { At = 1_001 },
            after with { Deliveries = 3 }, after with { Failures = 0 }, after with { FailedSince = 1 }, after with { Reason = "no" },
            after with { Key = 1 },
        ];
        Assert.All(others, other => Assert.False(other.Continues(before)));
        Assert.False((Dead.Cut(13, 20) with { At = 9 }).Continues(Dead.Cut(10, 13)));
    }
}
