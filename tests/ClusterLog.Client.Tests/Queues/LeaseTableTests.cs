using ClusterLog.Client.Foundation;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>What becomes of leases as time passes.</summary>
public sealed class LeaseTableTests
{
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(30);
    private readonly ManualTimeProvider _time = new();
    private readonly LeaseTable _leases;

    public LeaseTableTests() => _leases = new LeaseTable(_time);

    [Fact]
    public void Check_AThirdOfALeaseIsOver_ExtendsWhatIsTakenAndReleasesWhatWaits()
    {
        Assert.True(_leases.Add([Record(1), Record(2)], Length));
        Assert.False(_leases.Add([Record(3)], Length));
        var taken = Assert.Single(_leases.Take(1));
        Assert.Equal(TimeSpan.FromSeconds(10).Ticks, _leases.Check().NextAt);
        _time.Advance(TimeSpan.FromSeconds(10));
        var check = _leases.Check();
        Assert.Equal([taken], check.Extend);
        Assert.Equal([2L, 3], check.Release.Select(static lease => lease.Record.Record.Offset.Value));
        Assert.Equal((0, 0), (_leases.WaitingCount, _leases.Take(9).Count));
        Assert.Empty(_leases.Check().Extend);
    }

    [Fact]
    public void Check_LeaseIsNotExtendedInTime_EndsIt()
    {
        _leases.Add([Record(1)], Length);
        var taken = Assert.Single(_leases.Take(1));
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Length.Ticks, _leases.Check().NextAt);
        _time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal([taken], _leases.Check().Ended);
        Assert.Equal(0, _leases.Count);
    }

    [Fact]
    public void Renew_SomeAreLost_KeepsTheOthersForAnotherLease()
    {
        _leases.Add([Record(1), Record(2), Record(3), Record(4)], Length);
        var taken = _leases.Take(4);
        _time.Advance(TimeSpan.FromSeconds(10));
        _leases.Check();
        _leases.BeginSettling([Record(3)]);
        var lost = _leases.Renew(
            taken,
            [ErrorCode.None, ErrorCode.LeaseLost, ErrorCode.LeaseLost, ErrorCode.UnknownPartition],
            _time.GetTimestampIn(Length));
        Assert.Equal([taken[1], taken[3]], lost);
        Assert.Equal(TimeSpan.FromSeconds(20).Ticks, _leases.Check().NextAt);
    }

    [Fact]
    public void Add_RecordThatIsStillHere_EndsItsEarlierLease()
    {
        _leases.Add([Record(1)], Length);
        var earlier = Assert.Single(_leases.Take(1));
        _leases.Add([Record(1, token: 8)], Length);
        Assert.True(earlier.Ended.IsCancellationRequested);
        _leases.Remove([earlier.Record]);
        Assert.Equal((1, 1), (_leases.Count, _leases.WaitingCount));
    }

    private static LeasedRecord Record(long offset, long token = 7) =>
        new(new ConsumedRecord(new TopicPartition("t", 0), new Offset(offset), default, null, null, []), token, 1, 0);
}
