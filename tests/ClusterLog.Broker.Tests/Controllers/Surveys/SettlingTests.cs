using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

/// <summary>For how long a few groups keep a broker from being ready.</summary>
public sealed class SettlingTests
{
    private static readonly ReplicaSummary Well = new(Groups: 10, Led: 4, WithoutLeader: 0, CatchingUp: 0, Failed: 0, Awake: 0);

    private readonly HandTime _time = new();
    private readonly Settling _settling;

    public SettlingTests() => _settling = new Settling(_time);

    [Fact]
    public void IsSettled_WithoutAnyGroup_IsFalseForEver()
    {
        Assert.False(_settling.IsSettled);
        Pass(Settling.UnsettledMax, default);
        Assert.False(_settling.IsSettled);
    }

    [Fact]
    public void IsSettled_AllHaveLeadersAndFollow_IsTrueAtOnce()
    {
        _settling.Note(Well);
        Assert.True(_settling.IsSettled);
        Assert.Equal(TimeSpan.Zero, _settling.WithoutLeaderFor);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    [InlineData(3, 2)]
    public void IsSettled_TheSmallerPartIsNot_IsTrueAfterAMinute(int withoutLeader, int catchingUp)
    {
        var unwell = Well with { WithoutLeader = withoutLeader, CatchingUp = catchingUp };
        _settling.Note(Well);
        Pass(Settling.UnsettledMax - TimeSpan.FromMilliseconds(1), unwell);
        Assert.False(_settling.IsSettled);
        Pass(TimeSpan.FromMilliseconds(1), unwell);
        Assert.True(_settling.IsSettled);
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(3, 3)]
    [InlineData(0, 10)]
    public void IsSettled_TheLargerPartIsNot_IsFalseHoweverLong(int withoutLeader, int catchingUp)
    {
        _settling.Note(Well);
        Pass(100 * Settling.UnsettledMax, Well with { WithoutLeader = withoutLeader, CatchingUp = catchingUp });
        Assert.False(_settling.IsSettled);
    }

    [Fact]
    public void IsSettled_AtAStart_CountsTheMinuteFromTheStart()
    {
        Pass(Settling.UnsettledMax - TimeSpan.FromSeconds(1), Well with { WithoutLeader = 1 });
        Assert.False(_settling.IsSettled);
        Pass(TimeSpan.FromSeconds(1), Well with { WithoutLeader = 1 });
        Assert.True(_settling.IsSettled);
    }

    [Fact]
    public void IsSettled_AllWellInBetween_CountsTheMinuteAnew()
    {
        var unwell = Well with { CatchingUp = 1 };
        Pass(Settling.UnsettledMax - TimeSpan.FromSeconds(1), unwell);
        Pass(TimeSpan.FromSeconds(1), Well);
        Assert.True(_settling.IsSettled);
        Pass(TimeSpan.FromSeconds(30), unwell);
        Assert.False(_settling.IsSettled);

        // Another of them: there was never a look at which all were well.
        Pass(TimeSpan.FromSeconds(30), Well with { WithoutLeader = 1 });
        Assert.True(_settling.IsSettled);
    }

    [Fact]
    public void WithoutLeaderFor_CountsFromTheLastLookAtWhichAllHadOne()
    {
        _settling.Note(Well with { CatchingUp = 3 });
        Pass(TimeSpan.FromSeconds(5), Well with { WithoutLeader = 2 });
        Pass(TimeSpan.FromSeconds(7), Well with { WithoutLeader = 1 });
        Assert.Equal(TimeSpan.FromSeconds(12), _settling.WithoutLeaderFor);
        Pass(TimeSpan.FromSeconds(1), Well);
        Assert.Equal(TimeSpan.Zero, _settling.WithoutLeaderFor);
        Pass(TimeSpan.FromSeconds(3), Well with { WithoutLeader = 1 });
        Assert.Equal(TimeSpan.FromSeconds(3), _settling.WithoutLeaderFor);
    }

    private void Pass(TimeSpan time, ReplicaSummary then)
    {
        _time.Advance(time);
        _settling.Note(then);
    }
}
