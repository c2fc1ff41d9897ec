using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Tokens and key batches. Each command, and the state after it, goes through its codec.</summary>
public sealed class SettlementTests
{
    private const int LeaseMs = 1_000;
    private const LeaseRules Batches = LeaseRules.KeepsTokens | LeaseRules.KeyBatches;

    private static readonly LogIndex Id = new(7);

    // Offsets 0, 1 and 3 have one key, and offset 2 has another.
    private static readonly QueuePick[] Picks = [new(0, 1, 5), new(1, 1, 5), new(2, 1, 6), new(3, 1, 5)];

    private QueueTable _table = new();
    private QueueLimits _limits = QueueLimits.None;
    private int _failuresMax;
    private int _backoffMs;
    private ulong _index;
    private long _now = 1;

    public SettlementTests()
    {
        Apply(new OpenChange(Id, 0));
        Apply(new SortChange(Id, 0, 4, [(0, 4)]));
    }

    private PartitionQueue Queue => _table.Find(Id)!;

    [Theory]
    [InlineData((byte)SettleVerb.Release, 0)]
    [InlineData((byte)SettleVerb.Release, 60_000)]
    [InlineData((byte)SettleVerb.Fail, 60_000)]
    [InlineData((byte)SettleVerb.Extend, 0)]
    public void Ack_AfterTheLeaseEnded_RemovesTheRecordOnce(byte verb, int delayMs)
    {
        Assert.Equal([0], Receive(1));
        var token = _index;
        Assert.Equal(ErrorCode.None, Settle((SettleVerb)verb, 0, token, delayMs));

        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token: 0));
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 0, token));

        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token));
        Assert.False(Queue.HasUnfinished(0, 1));
        _now += delayMs;
        Assert.Equal([1], Receive(1));
    }

    [Fact]
    public void Ack_AfterAnotherReceive_LeavesTheRecord()
    {
        Receive(1);
        var token = _index;
        Settle(SettleVerb.Release, 0, token);
        Assert.Equal([0], Receive(1));
        Settle(SettleVerb.Release, 0, _index);

        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token));
        Assert.True(Queue.HasUnfinished(0, 1));
    }

    [Fact]
    public void Ack_AfterLeasesThatReachedNobody_RemovesTheRecord()
    {
        Receive(1);
        var token = _index;
        _now += LeaseMs;
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal([0], Receive(1));
            Assert.Equal(ErrorCode.None, Settle(SettleVerb.Return, 0, _index));
        }

        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 0, token));
        Assert.False(Queue.HasUnfinished(0, 1));
    }

    [Fact]
    public void Ack_AfterAReleaseByAnOlderLeader_IsRefusedAsOlderReplicasDo()
    {
        Receive(1);
        var token = _index;
        Apply(new SettleChange(Id, 0, 1, token, SettleVerb.Release, _now, 0, string.Empty));

        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token));
        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token: 0));
    }

    [Fact]
    public void Fail_Repeated_CountsOnceAndCannotBeExtended()
    {
        _failuresMax = 2;
        Receive(1);
        var token = _index;

        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Fail, 0, token, 500));
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Fail, 0, token, 700));
        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Extend, 0, token, LeaseMs));
        Assert.Equal((1, _now + 700), (Queue.Runs.FirstWaiting!.Failures, Queue.Runs.NextDue));

        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Reject, 0, token));
        Assert.Equal(1, Queue.Runs.FirstDead!.Failures);
        Assert.Equal(ErrorCode.LeaseLost, Settle(SettleVerb.Ack, 0, token));
    }

    [Fact]
    public void Lease_WithoutKeyBatches_TakesOneRecordOfEachKey() => Assert.Equal([0, 2], Receive(10));

    [Fact]
    public void KeyBatch_WhileALaterRecordIsOut_HoldsTheKeyAndThenStartsAgainInOrder()
    {
        var token = ReceiveBatch();
        Settle(SettleVerb.Release, 1, token);
        Settle(SettleVerb.Fail, 0, token, 100);
        _now += 100;
        Assert.Empty(Receive(10, Batches));
        Assert.Equal(1 + LeaseMs, Queue.Runs.NextDue);

        Settle(SettleVerb.Release, 3, token);

        Assert.Equal([0, 1, 3], Receive(10, Batches));
    }

    [Fact]
    public void KeyBatch_WhoseFirstRecordBacksOff_HoldsBackTheRest()
    {
        var token = ReceiveBatch();
        Settle(SettleVerb.Fail, 0, token, 5 * LeaseMs);
        _now += LeaseMs;
        Assert.Empty(Receive(10, Batches));
        Assert.Equal(1 + (5 * LeaseMs), Queue.Runs.NextDue);

        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 1, token));
        _now += 4 * LeaseMs;

        Assert.Equal([0, 3], Receive(10, Batches));
    }

    [Fact]
    public void KeyBatch_Expired_ReachesOtherWorkersOneAtATime()
    {
        _limits = new QueueLimits(100, LeasedMax: 4);
        ReceiveBatch();
        _limits = new QueueLimits(100, LeasedMax: 1);
        _now += LeaseMs;

        foreach (var offset in new long[] { 0, 1, 3 })
        {
            Assert.Equal([offset], Receive(10));
            var token = _index;
            Assert.Empty(Receive(10, Batches));
            Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, offset, token));
        }

        Assert.Equal(0, Queue.Runs.Records);
    }

    [Fact]
    public void KeyBatch_ExpiredOnItsLastAttempt_IsDeadLetteredInOrder()
    {
        _failuresMax = 1;
        var token = ReceiveBatch();
        Settle(SettleVerb.Extend, 1, token, 2 * LeaseMs);
        _now += 2 * LeaseMs;

        Assert.Empty(Receive(10, Batches));

        Assert.Equal([(0, 2, 0), (3, 4, 2)], Queue.Runs.InOrder.Select(static run => (run.First, run.End, run.At)));
        Assert.Equal(3, Queue.Runs.Dead);
    }

    [Fact]
    public void KeyBatch_WithAParkedRecord_StopsThereUntilItIsRedelivered()
    {
        var token = ReceiveBatch();
        Settle(SettleVerb.Release, 0, token);
        Settle(SettleVerb.Reject, 1, token);
        Settle(SettleVerb.Release, 3, token);
        Apply(new CopiedChange(Id, 0, IsParked: true));
        Assert.Equal([0], Receive(10, Batches));
        Settle(SettleVerb.Ack, 0, _index);
        Assert.Equal(long.MaxValue, Queue.Runs.NextDue);

        Settle(SettleVerb.Redeliver, 1, token: 0);

        Assert.Equal([1, 3], Receive(10, Batches));
    }

    [Fact]
    public void LeaseBackoff_AfterEachExpiry_DoublesUpToItsLimitAndKeepsTheKeysOrder()
    {
        (_backoffMs, _failuresMax) = (100, 4);
        ReceiveBatch();
        foreach (var backoffMs in new[] { 100, 200, 250 })
        {
            _now += LeaseMs + backoffMs - 1;
            Assert.Empty(Receive(10, Batches));
            Assert.Equal(++_now, Queue.Runs.NextDue);
            Assert.Equal([0, 1, 3], Receive(10, Batches));
        }

        _now += LeaseMs;
        Assert.Empty(Receive(10, Batches));
        Assert.Equal(3, Queue.Runs.Dead);
    }

    [Fact]
    public void LeaseBackoff_LetsOtherRecordsPass_AcceptsALateAck_AndCountsFromTheExpiry()
    {
        _backoffMs = 100;
        Assert.Equal([0], Receive(1));
        var token = _index;
        _now += LeaseMs;

        Assert.Equal([2], Receive(1));
        Assert.Equal(ErrorCode.None, Settle(SettleVerb.Ack, 0, token));
        _now += LeaseMs + _backoffMs;
        Assert.Equal([2], Receive(1));
    }

    /// <summary>Leases everything and acks the record of the other key.</summary>
    private ulong ReceiveBatch()
    {
        Assert.Equal([0, 1, 2, 3], Receive(10, Batches));
        var token = _index;
        Settle(SettleVerb.Ack, 2, token);
        return token;
    }

    private long[] Receive(int count, LeaseRules rules = LeaseRules.KeepsTokens) =>
    [
        .. Apply(new LeaseChange(Id, count, LeaseMs, _failuresMax, _limits, Picks)
        {
            Rules = rules,
            BackoffMs = _backoffMs,
            BackoffMaxMs = _backoffMs * 5 / 2,
        }).Leases.SelectMany(static lease => Enumerable.Range(0, lease.Count).Select(i => lease.First + i)),
    ];

    private ErrorCode Settle(SettleVerb verb, long offset, ulong token, int delayMs = 0) => Apply(
        new SettleChange(Id, offset, 1, token, verb, _now + delayMs, _failuresMax, "") { KeepsToken = true }).Error;

    private QueueOutcome Apply(QueueChange change)
    {
        var bytes = new QueueCommand(_now, [change]).Encode();
        var command = Assert.IsType<QueueCommand>(PartitionCommandCodec.Decode(bytes, out _));
        List<QueueOutcome> outcomes = [];
        _table.Apply(new LogIndex(++_index), command, new QueueBounds(0, 4, 0), outcomes);
        var restored = QueueTableHex.Read(QueueTableHex.Of(_table), 0, out var error);
        Assert.Null(error);
        Assert.Equal(Queue.Runs.NextDue, restored.Find(Id)!.Runs.NextDue);
        _table = restored;
        return outcomes[0];
    }
}
