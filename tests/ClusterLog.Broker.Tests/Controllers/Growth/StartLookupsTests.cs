using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Raft;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Controllers.Growth;

/// <summary>A wrong "yes" releases a child partition before its group has read the parent.</summary>
public sealed class StartLookupsTests
{
    private const long SecondMs = 1_000;

    private static readonly GroupId Parent = new(7);

    private readonly ManualTimeProvider _time = new();
    private readonly StartLookups _lookups;

    public StartLookupsTests() => _lookups = new(_time);

    [Fact]
    public void StartsAtEnd_AfterALookupOfTheEnd_HoldsOnlyLaterAndForThatClientAndPartition()
    {
        _lookups.Add(Parent, "reader", isEnd: true);
        Assert.False(_lookups.StartsAtEnd(Parent, "reader", assignedMs: 0));

        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.True(_lookups.StartsAtEnd(Parent, "reader", SecondMs));
        Assert.False(_lookups.StartsAtEnd(Parent, "monitor", SecondMs));
        Assert.False(_lookups.StartsAtEnd(new(8), "reader", SecondMs));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void StartsAtEnd_OfAClientThatAlsoLooksUpItsStart_IsFalse(bool isEndFirst)
    {
        _lookups.Add(Parent, "reader", isEndFirst);
        _lookups.Add(Parent, "reader", !isEndFirst);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.False(_lookups.StartsAtEnd(Parent, "reader", SecondMs));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void StartsAtEnd_IgnoresLookupsFromBeforeTheAssignment(bool wasEnd, bool isEnd)
    {
        _lookups.Add(Parent, "reader", wasEnd);
        _time.Advance(TimeSpan.FromSeconds(10));
        if (isEnd)
        {
            _lookups.Add(Parent, "reader", isEnd);
        }

        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(isEnd, _lookups.StartsAtEnd(Parent, "reader", SecondMs));
    }
}
