using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What becomes of records that are set aside, picked, and parked.</summary>
public sealed class SortedQueueTests
{
    private const long LeaseMs = 100;
    private const long HighWatermark = 50;
    private const ulong Key = 77;

    private static readonly LogIndex Subscription = new(7);

    private readonly PartitionQueue _queue = new(Subscription, next: 10);

    [Fact]
    public void Sort_OfNewRecords_SetsSomeAsideAndPassesOverTheRest()
    {
        Assert.Equal(ErrorCode.None, Sort(10, 30, (12, 14), (20, 25)));
        Assert.Equal([(12, 14), (20, 25)], _queue.Aside.Ranges);
        Assert.Equal((30, 12), (_queue.Next, _queue.LowWatermark));
        Assert.Equal(new QueueCounts(Filtered: 13), _queue.TakeCounts());
        Assert.Equal(0, _queue.Runs.Records);
    }

    [Theory]
    [InlineData(9, 20)]
    [InlineData(11, 20)]
    [InlineData(10, 10)]
    [InlineData(10, HighWatermark + 1)]
    public void Sort_OfOtherThanTheNextRecords_ChangesNothing(long first, long end)
    {
        Assert.Equal(ErrorCode.OffsetOutOfRange, Sort(first, end, (first, end)));
        Assert.Equal((10, 0), (_queue.Next, _queue.Aside.Count));
    }

    [Fact]
    public void Sort_WhenTooManyAreAside_ChangesNothing()
    {
        var end = 10 + PartitionQueue.AsideMax;
        Assert.Equal(ErrorCode.TooManyRequests, _queue.Sort(Change(10, end + 1, (10, end + 1)), long.MaxValue));
        Assert.Equal(ErrorCode.None, _queue.Sort(Change(10, end, (10, end)), long.MaxValue));
        Assert.Equal(0, _queue.AsideRoom);
        Assert.Equal(ErrorCode.TooManyRequests, _queue.Sort(Change(end, end + 1, (end, end + 1)), long.MaxValue));
        Assert.Equal(ErrorCode.None, _queue.Sort(Change(end, end + 1), long.MaxValue));
    }

    [Fact]
    public void Sort_WhenTheyLieInTooManyPlaces_ChangesNothing()
    {
        for (var chunk = 0L; chunk < PartitionQueue.AsideChunksMax; chunk++)
        {
            _queue.Aside.Add(chunk * OffsetChunk.Size, (chunk * OffsetChunk.Size) + 1);
        }

        Assert.Equal(ErrorCode.TooManyRequests, Sort(10, 20, (15, 16)));
        _queue.Aside.Remove(0, 1);
        Assert.Equal(ErrorCode.None, Sort(10, 20, (15, 16)));
    }

    [Fact]
    public void Lease_OfPicks_TakesThoseThatAreAsideStill()
    {
        Sort(10, 30, (12, 16), (20, 25));
        Assert.Equal([new(13, 3, 1, 1, 0), new(22, 1, 1, 1, 0)], Lease(1, 0, 10, new(22, 1), new(13, 7)));
        Assert.Equal([(12, 13), (20, 22), (23, 25)], _queue.Aside.Ranges);
        Assert.Equal([new(12, 1, 2, 1, 0)], Lease(2, 0, 10, new(11, 5), new(40, 5)));
        Assert.Equal(30, _queue.Next);
    }

    [Fact]
    public void Lease_OfPicks_TakesDueRecordsBeforeThem()
    {
        Sort(10, 20, (10, 20));
        Lease(1, 0, 10, new QueuePick(15, 1));
        Settle(SettleVerb.Release, 15, 1, token: 1);
        Assert.Equal([new(10, 1, 2, 1, 0), new(15, 1, 2, 2, 0)], Lease(2, 0, 2, new QueuePick(10, 5)));
    }

    [Fact]
    public void Lease_OfPicks_EndsWhereAsManyAreOutstandingAsMayBe()
    {
        Sort(10, 20, (10, 20));
        List<QueueLease> leases = [];
        _queue.Lease(new LeaseChange(Subscription, 9, LeaseMs, 0, new(OutstandingMax: 3), [new(10, 2), new(15, 5)]), 1, 0, HighWatermark, leases);
        Assert.Equal([new(10, 2, 1, 1, 0), new(15, 1, 1, 1, 0)], leases);
    }

    [Fact]
    public void Lease_OfNoPicks_TakesNoNewRecords() => Assert.Empty(Lease(1, 0, 10));

    [Fact]
    public void Lease_OfPicksWithAKey_TakesOneOfItAtATime()
    {
        Sort(10, 20, (10, 20));
        QueuePick[] picks = [new(12, 3, Key), new(16, 1, Key), new(17, 1, Key + 1)];
        Assert.Equal([new(12, 1, 1, 1, 0), new(17, 1, 1, 1, 0)], Lease(1, 0, 10, picks));
        Assert.Empty(Lease(2, 0, 10, picks));
        Settle(SettleVerb.Ack, 12, 1, token: 1);
        Assert.Equal([new(13, 1, 3, 1, 0)], Lease(3, 0, 10, picks));
    }

    [Fact]
    public void Settle_OfARecordThatIsNotDoneByThat_KeepsItsKey()
    {
        Sort(10, 20, (10, 20));
        var (offset, key) = (10, Key);
        foreach (var verb in new[] { SettleVerb.Release, SettleVerb.Fail, SettleVerb.Reject, SettleVerb.Extend })
        {
            Lease(1, 0, 10, new QueuePick(++offset, 1, ++key));
            Assert.Equal(ErrorCode.None, Settle(verb, offset, 1, token: 1));
            Assert.True(_queue.Runs.IsHeld(key), $"{verb}");
        }
    }

    [Fact]
    public void Lease_ThatRanOut_KeepsTheKey()
    {
        Sort(10, 20, (10, 20));
        Lease(1, 0, 1, new QueuePick(10, 1, Key));
        Assert.Equal([new(10, 1, 2, 2, 1)], Lease(2, LeaseMs, 10, new QueuePick(11, 1, Key)));
    }

    [Theory]
    [InlineData(Key, true, true)]
    [InlineData(Key, false, false)]
    [InlineData(0, true, false)]
    public void Copied_OfALetter_ParksARecordWithAKeyIfThatIsAsked(ulong key, bool isParked, bool stays)
    {
        Bury(key);
        _queue.Copied(0, isParked);
        Assert.Equal((stays ? 1 : 0, stays), (_queue.Runs.Parked, _queue.Runs.IsHeld(Key)));
        Assert.Equal((null, long.MaxValue), (_queue.Runs.FirstDead, _queue.Runs.NextDue));
    }

    [Fact]
    public void Redeliver_OfAParkedRecord_BringsItBackBeforeTheLaterOnesOfItsKey()
    {
        Bury(Key);
        _queue.Copied(0, isParked: true);
        Assert.Empty(Lease(2, 0, 10, new QueuePick(11, 1, Key)));
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Redeliver, 10, 1));
        Assert.Equal([new(10, 1, 3, 1, 0)], Lease(3, 0, 10, new QueuePick(11, 1, Key)));
    }

    [Fact]
    public void Redeliver_OfRecordsThatAreAside_LeavesThemThere()
    {
        Sort(10, 20, (12, 14));
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Redeliver, 10, 6));
        Assert.Equal([(12, 14)], _queue.Aside.Ranges);
        Assert.Equal([(10, 12), (14, 16)], _queue.Runs.InOrder.Select(run => (run.First, run.End)));
    }

    [Fact]
    public void Drop_OfARange_MakesDoneWhatIsParkedAndNothingElse()
    {
        Bury(Key);
        _queue.Copied(0, isParked: true);
        Lease(2, 0, 10, new QueuePick(12, 1, Key + 1));
        _queue.TakeCounts();
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Drop, 0, 100));
        Assert.Equal((1, 1), (_queue.Runs.Leased, _queue.Runs.Records));
        Assert.Equal([(11, 12), (13, 20)], _queue.Aside.Ranges);
        Assert.Equal(new QueueCounts(Dropped: 1), _queue.TakeCounts());
    }

    [Fact]
    public void TrimTo_AnOffset_ForgetsWhatIsAsideBelow()
    {
        Sort(10, 30, (12, 14), (20, 25));
        _queue.TakeCounts();
        Assert.Equal(3, _queue.TrimTo(21));
        Assert.Equal([(21, 25)], _queue.Aside.Ranges);
        Assert.Equal(new QueueCounts(Trimmed: 3), _queue.TakeCounts());
    }

    private static SortChange Change(long first, long end, params (long First, long End)[] kept) => new(Subscription, first, end, kept);

    private ErrorCode Sort(long first, long end, params (long First, long End)[] kept) =>
        _queue.Sort(Change(first, end, kept), HighWatermark);

    /// <summary>Offsets 10 to 19 are aside, save for the first one, which is dead.</summary>
    private void Bury(ulong key)
    {
        Sort(10, 20, (10, 20));
        Lease(1, 0, 1, new QueuePick(10, 1, key));
        Settle(SettleVerb.Reject, 10, 1, token: 1);
    }

    private List<QueueLease> Lease(ulong token, long now, int recordsMax, params QueuePick[] picks)
    {
        List<QueueLease> leases = [];
        _queue.Lease(new LeaseChange(Subscription, recordsMax, LeaseMs, 0, new(1_000), picks), token, now, HighWatermark, leases);
        return leases;
    }

    private ErrorCode Settle(SettleVerb verb, long first, int count, ulong token = 0) =>
        _queue.Settle(new SettleChange(Subscription, first, count, token, verb, 0, 0, string.Empty), now: 0, startOffset: 0);
}
