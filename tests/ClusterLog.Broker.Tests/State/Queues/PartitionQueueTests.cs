using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What each input does to a record in each state. Times are small numbers: a queue has no clock.</summary>
public sealed class PartitionQueueTests
{
    private const long LeaseMs = 100;
    private const int FailuresMax = 3;
    private const long HighWatermark = 50;

    private static readonly LogIndex Subscription = new(7);

    private readonly PartitionQueue _queue = new(Subscription, next: 10);

    [Fact]
    public void Lease_OfNewRecords_GivesTheNextOnes()
    {
        Assert.Equal([new QueueLease(10, 5, 1, Deliveries: 1, Failures: 0)], Lease(token: 1, now: 1_000, recordsMax: 5));
        Assert.Equal([new QueueRun(10, 15, RunState.Leased) { Token = 1, At = 1_100, Deliveries = 1 }], _queue.Runs.InOrder);
        Assert.Equal((15, 10), (_queue.Next, _queue.LowWatermark));
        Assert.Equal(new QueueCounts(Delivered: 5), _queue.TakeCounts());
        Assert.Equal(default, _queue.TakeCounts());
    }

    [Fact]
    public void Lease_AtTheHighWatermarkOrTheMostOutstanding_GivesNoNewRecords()
    {
        Assert.Equal(40, Lease(1, 0, recordsMax: 100).Sum(lease => lease.Count));
        Assert.False(_queue.HasReady(now: 0, HighWatermark, new(OutstandingMax: 1_000)));
        Assert.True(_queue.HasReady(now: 0, HighWatermark + 1, new(OutstandingMax: 1_000)));
        Assert.False(_queue.HasReady(now: 0, HighWatermark + 1, new(OutstandingMax: 40)));
        Assert.True(_queue.HasReady(now: LeaseMs, HighWatermark, new(OutstandingMax: 40)));
        Assert.Empty(Lease(2, 0, recordsMax: 100));
    }

    [Fact]
    public void Lease_NearTheMostOutstanding_FillsIt()
    {
        List<QueueLease> leases = [];
        _queue.Lease(new LeaseChange(Subscription, 20, LeaseMs, FailuresMax, new(OutstandingMax: 8)), 1, 0, HighWatermark, leases);
        Assert.Equal([new QueueLease(10, 8, 1, 1, 0)], leases);
    }

    [Fact]
    public void Lease_OfNoTime_IsOverAMillisecondLater()
    {
        _queue.Lease(new LeaseChange(Subscription, 1, LeaseMs: 0, FailuresMax, new(1_000)), 1, now: 5, HighWatermark, []);
        Assert.Equal(6, _queue.Runs.NextDue);
    }

    [Fact]
    public void Lease_OfWaitingRecords_GivesThemWhenTheyAreDue()
    {
        Lease(1, 0, 40);
        Settle(SettleVerb.Release, 12, 2, token: 1, at: 50);
        Assert.Empty(Lease(2, 49, 10));
        Assert.Equal([new QueueLease(12, 2, 3, Deliveries: 2, Failures: 0)], Lease(3, 50, 10));
    }

    [Fact]
    public void Lease_WithLittleRoom_TakesWhatIsDueForLongestAndThenTheLowest()
    {
        Lease(1, 0, 20);
        Settle(SettleVerb.Release, 14, 2, 1, at: 50);
        Settle(SettleVerb.Release, 10, 3, 1, at: 60);
        Settle(SettleVerb.Release, 20, 1, 1, at: 50);
        Assert.Equal([new(10, 1, 2, 2, 0), new(14, 2, 2, 2, 0), new(20, 1, 2, 2, 0)], Lease(2, 70, 4));
        Assert.Equal([new(11, 2, 3, 2, 0), new(30, 3, 3, 1, 0)], Lease(3, 70, 5));
    }

    [Fact]
    public void Lease_OfRecordsWhoseLeaseRanOut_CountsAFailure()
    {
        Lease(1, 0, 40);
        Assert.Empty(Lease(2, LeaseMs - 1, 40));
        _queue.TakeCounts();
        Assert.Equal([new QueueLease(10, 40, 3, Deliveries: 2, Failures: 1)], Lease(3, LeaseMs, 40));
        Assert.Equal(LeaseMs, Assert.Single(_queue.Runs.InOrder).FailedSince);
        Assert.Equal(new QueueCounts(Delivered: 40, Expired: 40, Redelivered: 40), _queue.TakeCounts());
    }

    [Fact]
    public void Lease_OfRecordsWhoseLastLeaseRanOut_BuriesThemAndGoesOn()
    {
        Lease(1, 0, 5);
        Lease(2, 100, 5);
        Lease(3, 200, 5);
        _queue.TakeCounts();
        Assert.Equal([new QueueLease(15, 2, 4, Deliveries: 1, Failures: 0)], Lease(4, 300, 2));
        var dead = new QueueRun(10, 15, RunState.Dead)
        {
            At = 0, Deliveries = 3, Failures = 3, FailedSince = 100, Reason = "the lease ran out",
        };
        Assert.Equal(dead, _queue.Runs.FirstDead);
        Assert.Equal(5, _queue.NextLetter);
        Assert.Equal(new QueueCounts(Delivered: 2, Expired: 5, Dead: 5), _queue.TakeCounts());
    }

    [Fact]
    public void Lease_OfASubscriptionThatTriesForEver_BuriesNothing()
    {
        for (var round = 0; round < 20; round++)
        {
            List<QueueLease> leases = [];
            var token = (ulong)round + 1;
            _queue.Lease(
                new LeaseChange(Subscription, 1, LeaseMs, FailuresMax: 0, new(1)), token, round * LeaseMs, HighWatermark, leases);
            Assert.Equal([new QueueLease(10, 1, token, round + 1, round)], leases);
        }
    }

    [Fact]
    public void Ack_OfPartOfALease_MakesThatPartDone()
    {
        Lease(1, 0, 5);
        _queue.TakeCounts();
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 11, 2, 1));
        Assert.Equal([(10L, 11L), (13L, 15L)], _queue.Runs.InOrder.Select(run => (run.First, run.End)));
        Assert.Equal(new QueueCounts(Acked: 2), _queue.TakeCounts());
        Settle(SettleVerb.Ack, 10, 1, 1);
        Assert.Equal(13, _queue.LowWatermark);
        Settle(SettleVerb.Ack, 13, 2, 1);
        Assert.Equal(15, _queue.LowWatermark);
    }

    [Fact]
    public void Ack_WhenTheLeaseIsOverAndNobodyElseHasTheRecord_Counts()
    {
        Lease(1, 0, 1);
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 10, 1, 1, now: 10 * LeaseMs));
        Assert.Equal(0, _queue.Runs.Records);
    }

    [Fact]
    public void Release_OfALease_MakesItWaitWithoutAFailure()
    {
        Lease(1, 0, 1);
        _queue.TakeCounts();
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Release, 10, 1, 1, at: 70));
        Assert.Equal([new QueueRun(10, 11, RunState.Waiting) { At = 70, Deliveries = 1 }], _queue.Runs.InOrder);
        Assert.Equal(new QueueCounts(Released: 1), _queue.TakeCounts());
    }

    [Fact]
    public void Return_OfALease_CostsNoDeliveryEvenIfRepeated()
    {
        Lease(1, 0, 1);
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Return, 10, 1, 1, at: 5));
        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Return, 10, 1, 1, at: 5));
        Assert.Equal([new QueueLease(10, 1, 2, Deliveries: 1, Failures: 0)], Lease(2, 5, 1));
    }

    [Fact]
    public void Fail_OfALease_MakesItWaitUntilItHasFailedTooOften()
    {
        foreach (var failures in new[] { 1, 2 })
        {
            Lease((ulong)failures, now: 10 * failures, 1);
            Settle(SettleVerb.Fail, 10, 1, (ulong)failures, at: 10 * failures + 5, now: 10 * failures);
            var waiting = new QueueRun(10, 11, RunState.Waiting)
            {
                At = 10 * failures + 5, Deliveries = failures, Failures = failures, FailedSince = 10,
            };
            Assert.Equal([waiting], _queue.Runs.InOrder);
        }

        Lease(3, 30, 1);
        _queue.TakeCounts();
        Settle(SettleVerb.Fail, 10, 1, 3, at: 35, now: 30, reason: "no route");
        var dead = new QueueRun(10, 11, RunState.Dead) { Deliveries = 3, Failures = 3, FailedSince = 10, Reason = "no route" };
        Assert.Equal([dead], _queue.Runs.InOrder);
        Assert.Equal(new QueueCounts(Failed: 1, Dead: 1), _queue.TakeCounts());
    }

    [Fact]
    public void Reject_OfALease_BuriesItAtOnceInTheOrderOfDeath()
    {
        Lease(1, 0, 5);
        Settle(SettleVerb.Reject, 13, 2, 1, now: 9, reason: "b");
        Settle(SettleVerb.Reject, 10, 1, 1, now: 9, reason: "a");
        Assert.Equal(
            [(10L, 2L, "a"), (13L, 0L, "b")],
            _queue.Runs.InOrder.Where(run => run.State == RunState.Dead).Select(run => (run.First, run.At, run.Reason)));
        Assert.Equal(3, _queue.NextLetter);
    }

    [Fact]
    public void Extend_OfALease_LetsItLastLonger()
    {
        Lease(1, 0, 1);
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Extend, 10, 1, 1, at: 500));
        Assert.Equal([new QueueRun(10, 11, RunState.Leased) { Token = 1, At = 500, Deliveries = 1 }], _queue.Runs.InOrder);
    }

    [Fact]
    public void Settle_WithoutTheLastLeaseOfEachRecord_ChangesNothing()
    {
        Lease(1, 0, 6);
        Settle(SettleVerb.Ack, 11, 1, 1);
        Settle(SettleVerb.Release, 12, 1, 1, at: 10_000);
        Settle(SettleVerb.Reject, 13, 1, 1);
        Settle(SettleVerb.Extend, 14, 2, 1, at: 10_000);
        Lease(2, LeaseMs, 1);
        var before = _queue.Runs.InOrder.ToList();
        foreach (var verb in new[] { SettleVerb.Ack, SettleVerb.Release, SettleVerb.Fail, SettleVerb.Reject, SettleVerb.Extend })
        {
            Assert.Equal(ErrorCode.LeaseLost, Settle(verb, 10, 1, token: 1));
            Assert.Equal(ErrorCode.LeaseLost, Settle(verb, 14, 3, token: 1));
            foreach (var offset in new[] { 11, 12, 13, 16 })
            {
                Assert.Equal(ErrorCode.LeaseLost, Settle(verb, offset, 1, token: 0));
                Assert.Equal(ErrorCode.LeaseLost, Settle(verb, offset, 1, token: 1));
            }
        }

        Assert.Equal(before, _queue.Runs.InOrder);
    }

    [Fact]
    public void Settle_OfRecordsThatAreDeletedInPart_IsJudgedOnTheOthers()
    {
        Lease(1, 0, 5);
        _queue.TrimTo(12);
        Assert.Equal(ErrorCode.None, _queue.Settle(Change(SettleVerb.Ack, 10, 2, 1), 0, startOffset: 12));
        Assert.Equal(3, _queue.Runs.Records);
        Assert.Equal(ErrorCode.None, _queue.Settle(Change(SettleVerb.Ack, 10, 5, 1), 0, startOffset: 12));
        Assert.Equal(0, _queue.Runs.Records);
    }

    [Fact]
    public void Redeliver_OfARange_BringsBackThoseThatAreDone()
    {
        Lease(1, 0, 5);
        Settle(SettleVerb.Ack, 10, 2, 1);
        Settle(SettleVerb.Ack, 13, 2, 1);
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Redeliver, 10, 5, token: 0));
        Assert.Equal(
            [
                new QueueRun(10, 12, RunState.Waiting),
                new QueueRun(12, 13, RunState.Leased) { Token = 1, At = LeaseMs, Deliveries = 1 },
                new QueueRun(13, 15, RunState.Waiting),
            ],
            _queue.Runs.InOrder);
        Assert.Equal([new(10, 2, 2, 1, 0), new(13, 2, 2, 1, 0)], Lease(2, 0, 4));
    }

    [Fact]
    public void Redeliver_OfRecordsThatAreGoneOrNew_IsOutOfRange()
    {
        Lease(1, 0, 5);
        Settle(SettleVerb.Ack, 10, 5, 1);
        Assert.Equal(ErrorCode.OffsetOutOfRange, Settle(SettleVerb.Redeliver, 14, 2, 0));
        Assert.Equal(
            ErrorCode.OffsetOutOfRange, _queue.Settle(Change(SettleVerb.Redeliver, 10, 3, 0), 0, startOffset: 11));
        Assert.Equal(0, _queue.Runs.Records);
    }

    [Fact]
    public void Copied_OfALetter_MakesItsRecordDone()
    {
        Lease(1, 0, 5);
        Settle(SettleVerb.Reject, 10, 5, 1);
        _queue.TakeCounts();
        _queue.Copied(0, isParked: false);
        _queue.Copied(2, isParked: false);
        _queue.Copied(2, isParked: false);
        _queue.Copied(5, isParked: false);
        Assert.Equal([(11L, 1L, 1L), (13L, 2L, 3L)], _queue.Runs.InOrder.Select(run => (run.First, run.Count, run.At)));
        Assert.Equal(new QueueCounts(Copied: 2), _queue.TakeCounts());
    }

    [Fact]
    public void TrimTo_AnOffset_ForgetsWhatLiesBelow()
    {
        Lease(1, 0, 5);
        Settle(SettleVerb.Ack, 11, 1, 1);
        Assert.Equal(2, _queue.TrimTo(13));
        Assert.Equal((13, 15), (_queue.LowWatermark, _queue.Next));
        Assert.Equal(2 + 5, _queue.TrimTo(20));
        Assert.Equal((20, 20), (_queue.LowWatermark, _queue.Next));
        Assert.Equal(9, _queue.TakeCounts().Trimmed);
    }

    [Fact]
    public void Settle_WhenNoMoreCanDie_GoesOnTrying()
    {
        var queue = new PartitionQueue(Subscription, 0, nextLetter: PartitionQueue.LettersMax - 1);
        queue.Lease(new LeaseChange(Subscription, 2, LeaseMs, FailuresMax: 1, new(1_000)), 1, 0, HighWatermark, []);
        Assert.Equal(ErrorCode.TooManyRequests, queue.Settle(Change(SettleVerb.Reject, 0, 2, 1), 0, 0));
        Assert.Equal(ErrorCode.None, queue.Settle(Change(SettleVerb.Reject, 0, 1, 1), 0, 0));
        Assert.Equal(ErrorCode.None, queue.Settle(Change(SettleVerb.Fail, 1, 1, 1) with { FailuresMax = 1 }, 0, 0));
        Assert.Equal((1, 1), (queue.Runs.Dead, queue.Runs.Waiting));
    }

    [Fact]
    public void Settle_OnceLettersMoveInBatches_HasNoLimitOnTheirNumber()
    {
        var queue = new PartitionQueue(Subscription, 0, nextLetter: PartitionQueue.LettersMax - 1);
        queue.Lease(new LeaseChange(Subscription, 3, LeaseMs, FailuresMax: 1, new(1_000)), 1, 0, HighWatermark, []);
        queue.Settle(Change(SettleVerb.Reject, 0, 1, 1), 0, 0);

        queue.Copied(PartitionQueue.LettersMax - 1, isParked: false, count: 1);

        Assert.Equal(ErrorCode.None, queue.Settle(Change(SettleVerb.Reject, 1, 2, 1), 0, 0));
        Assert.Equal(2, queue.Runs.Dead);
    }

    private static SettleChange Change(
        SettleVerb verb, long first, int count, ulong token, long at = 0, string reason = "") =>
        new(Subscription, first, count, token, verb, at, verb == SettleVerb.Fail ? FailuresMax : 0, reason);

    private List<QueueLease> Lease(ulong token, long now, int recordsMax)
    {
        List<QueueLease> leases = [];
        _queue.Lease(new LeaseChange(Subscription, recordsMax, LeaseMs, FailuresMax, new(1_000)), token, now, HighWatermark, leases);
        return leases;
    }

    private ErrorCode Settle(
        SettleVerb verb, long first, int count, ulong token, long at = 0, long now = 0, string reason = "") =>
        _queue.Settle(Change(verb, first, count, token, at, reason), now, startOffset: 0);
}
