using ClusterLog.Raft.Replication;

namespace ClusterLog.Raft.Tests.Replication;

public sealed class LagTrackerTests
{
    private const int TicksMax = 100;

    private LagTracker _lag = new(TicksMax);
    private ulong _commit = 1_000_000;

    public LagTrackerTests() => _lag.Reset(new(_commit));

    [Theory]
    [InlineData(1)]
    [InlineData(10_000)]
    public void KeepsUp_AlwaysAFewTicksBehind_HoldsAtAnyWriteRate(ulong entriesPerTick)
    {
        Assert.True(Tick(entriesPerTick, match: _commit));
        Assert.All(Enumerable.Range(0, 1_000), _ => Assert.True(Tick(entriesPerTick, _commit - (20 * entriesPerTick))));
    }

    [Fact]
    public void KeepsUp_MemberStalls_EndsAtTheLimitAndResumesWhenItHasCaughtUp()
    {
        var match = _commit;
        Assert.True(Tick(0, match));

        Assert.Equal(TicksMax - 1, Enumerable.Range(0, 1_000).Count(_ => Tick(1, match)));
        Assert.False(Tick(1, _commit - (TicksMax * 3 / 4)));
        Assert.True(Tick(0, _commit));
    }

    [Fact]
    public void KeepsUp_AfterALostConnection_NeedsAnAnswerAndAllThatIsCommitted()
    {
        Assert.True(Tick(0, _commit));
        _lag.Forget();

        Assert.False(Tick(0, match: null));
        Assert.False(Tick(0, _commit - 1));
        Assert.True(Tick(0, _commit));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(5, false)]
    public void KeepsUp_BeforeTheFirstAnswer_HoldsOnlyInANewGroup(ulong lastIndex, bool expected)
    {
        _lag.Reset(new(lastIndex));
        Assert.Equal(expected, _lag.KeepsUp(null, new(lastIndex)));
    }

    private bool Tick(ulong committed, ulong? match)
    {
        _commit += committed;
        LogIndex? held = match is { } index ? new LogIndex(index) : null;
        _lag.Tick(held, new(_commit));
        return _lag.KeepsUp(held, new(_commit));
    }
}
