using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Cancelling and rescheduling as the replicated state sees it. All records were sent due at 1,000.</summary>
public sealed class DelayRulesTests
{
    private const long SentDueAt = 1_000;

    private static readonly LogIndex A = new(1);
    private static readonly LogIndex B = new(2);

    private readonly QueueTable _table = new();
    private QueueBounds _bounds = new(StartOffset: 0, HighWatermark: 1L << 30, DeliveriesFrom: 0);
    private ulong _index = 10;
    private long _now = 500;

    public DelayRulesTests()
    {
        Apply(new OpenChange(A, 0));
        Apply(new OpenChange(B, 0));
        Sort(A);
    }

    [Fact]
    public void Cancel_AsideInOneQueueAndNewInAnother_ReachesNeither()
    {
        Assert.Equal(DelayOutcome.Cancelled, Change(1, dueAt: 0));
        Sort(B);

        Assert.Equal([0, 2, 3], Lease(A));
        Assert.Equal([0, 2, 3], Lease(B));
    }

    [Fact]
    public void Cancel_ThenASeekARedriveOrADiscard_NeverBringsTheRecordBack()
    {
        Change(0, dueAt: 0);
        var queue = _table.Find(A)!;

        Assert.Equal(ErrorCode.OffsetOutOfRange, Apply(new SettleChange(A, 0, 1, 0, SettleVerb.Redeliver)).Error);
        queue.Requeue(0, 1, deliveries: 1);
        Assert.Equal(0, queue.Runs.Records);

        Apply(new SeekChange(A, 0));
        Assert.Equal(0, Apply(new DiscardChange(A, [(0, 1)], DiscardReason.Expired, DeadLetters: true)).Discarded);
        Sort(A);
        Assert.Equal([1, 2, 3], Lease(A));
    }

    [Fact]
    public void Change_AfterOneQueueHasLeased_IsTooLateAndChangesNothing()
    {
        Lease(A);
        Assert.Equal(DelayOutcome.TooLate, Change(1, dueAt: 0));
        Assert.Equal(DelayOutcome.TooLate, Change(1, dueAt: 9_000));

        // By this leader's clock it is not even due, and a filter excludes it by now.
        Assert.Equal(DelayOutcome.TooLate, Change(1, dueAt: 0, unconcerned: A));
        Apply(new SettleChange(A, 0, 4, _index - 3, SettleVerb.Ack));
        Assert.Equal(0, _table.Find(A)!.Runs.Records);
        Assert.Equal(DelayOutcome.TooLate, Change(1, dueAt: 0));

        Sort(B);
        Assert.Equal([0, 1, 2, 3], Lease(B));
    }

    [Fact]
    public void Cancel_OfARecordThatAFilterHasPassedOver_IsInTimeUntilItIsDue()
    {
        Apply(new SortChange(B, 0, 4, []));

        Assert.Equal(DelayOutcome.Cancelled, Change(1, dueAt: 0, unconcerned: B));
        _now = SentDueAt;
        Assert.Equal(DelayOutcome.TooLate, Change(2, dueAt: 0, unconcerned: B));
    }

    [Fact]
    public void Lease_OfAPickThatWasPostponedMeanwhile_WaitsForTheNewTime()
    {
        _now = SentDueAt;
        Assert.Equal(DelayOutcome.Rescheduled, Change(1, dueAt: 2_000));

        Assert.Equal([0, 2, 3], Lease(A));
        _now = 2_000;
        Assert.Equal([1], Lease(A));
    }

    [Fact]
    public void Change_RepeatedAfterTheRecordIsDeleted_GetsTheSameAnswer()
    {
        Change(1, dueAt: 0);
        Change(2, dueAt: 400);
        Lease(A);
        Trim(4);

        Assert.Equal(DelayOutcome.Cancelled, Change(1, dueAt: 0));
        Assert.Equal(DelayOutcome.Cancelled, Change(1, dueAt: 400));
        Assert.Equal(DelayOutcome.Rescheduled, Change(2, dueAt: 400));
        Assert.Equal(DelayOutcome.TooLate, Change(3, dueAt: 0));

        Trim(4 + ChangedDelays.RememberedOffsets);
        Assert.Equal(DelayOutcome.NotFound, Change(1, dueAt: 0));
        Assert.Equal(0, _table.Delays!.End);
    }

    [Fact]
    public void Reschedule_AtTheLimit_IsRefusedUntilRecordsAreFinished()
    {
        _table.Delays = new ChangedDelays();
        _table.Delays.DueTimes.UnionWith(
            Enumerable.Range(0, ChangedDelays.DueTimesMax).Select(static offset => new NewDueTime(offset, 400, 400)));

        Assert.Equal(ErrorCode.TooManyDelayChanges, Apply(NewChange(200_000, dueAt: 9_000)).Error);
        Assert.Equal(DelayOutcome.Rescheduled, Change(7, dueAt: 9_000));

        Trim(1);
        Assert.Equal(DelayOutcome.Rescheduled, Change(200_000, dueAt: 9_000));
        Assert.Equal(400, _table.Delays.DueAtOf(1));
    }

    [Fact]
    public void Cancel_AtTheLimit_IsRefusedAndKeepsTheRecord()
    {
        for (var chunk = 1; chunk <= ChangedDelays.CancelledChunksMax; chunk++)
        {
            Change((long)chunk * OffsetChunk.Size, dueAt: 0);
        }

        Assert.Equal(ErrorCode.TooManyDelayChanges, Apply(NewChange(1, dueAt: 0)).Error);
        Assert.Equal([0, 1, 2, 3], Lease(A));
    }

    [Fact]
    public void State_OfRandomChanges_SurvivesACheckpointAndABackup()
    {
        var random = new Random(1);
        for (var i = 0; i < 300; i++)
        {
            Change(random.Next(20_000), dueAt: random.Next(2) * random.NextInt64(1, 1L << 41));
        }

        var state = new PartitionState(20_000, 0, 0, 0, new ProducerTable(), Queues: _table);
        var restored = PartitionStateCodec.Decode(PartitionStateCodec.Encode(state)).Queues!;
        var bytes = new ImportCommand(0, 0, 0, _table).Encode();
        var imported = (ImportCommand)PartitionCommandCodec.Decode(bytes, out _)!;

        Assert.All([restored, imported.Queues], table =>
        {
            Assert.Equal(_table.Delays!.Cancelled.Ranges, table.Find(A)!.Delays!.Cancelled.Ranges);
            Assert.Equal(_table.Delays.DueTimes.ToList(), table.Delays!.DueTimes.ToList());
        });
        Assert.InRange(imported.EndOffsetMin, 19_000, 20_000);
        Assert.Throws<InvalidDataException>(
            () => PartitionStateCodec.Decode(PartitionStateCodec.Encode(state with { HighWatermark = 10_000 })));

        // Damaged bytes are refused or read, and never throw.
        for (var i = 0; i < 500; i++)
        {
            var damaged = bytes.ToArray();
            damaged[^random.Next(1, 2_000)] = (byte)random.Next(256);
            Assert.True(PartitionCommandCodec.Decode(damaged, out var error) is not null || error is not null);
        }
    }

    private static DelayChange NewChange(long offset, long dueAt, params LogIndex[] unconcerned) =>
        new(LogIndex.Zero, offset, dueAt, SentDueAt, Priority: 0, Key: 0, unconcerned);

    private DelayOutcome Change(long offset, long dueAt, params LogIndex[] unconcerned)
    {
        var outcome = Apply(NewChange(offset, dueAt, unconcerned));
        Assert.Equal(ErrorCode.None, outcome.Error);
        return outcome.Delay;
    }

    private void Sort(LogIndex queue) =>
        Assert.Equal(ErrorCode.None, Apply(new SortChange(queue, 0, 4, [(0, 4)])).Error);

    private long[] Lease(LogIndex queue) =>
    [
        .. Apply(new LeaseChange(queue, 10, 60_000, 0, QueueLimits.None, [new QueuePick(0, 4)])).Leases
            .SelectMany(static lease => Enumerable.Range(0, lease.Count).Select(i => lease.First + i)),
    ];

    private void Trim(long start)
    {
        _bounds = _bounds with { StartOffset = start };
        _table.TrimTo(start);
    }

    private QueueOutcome Apply(QueueChange change)
    {
        List<QueueOutcome> outcomes = [];
        _table.Apply(new LogIndex(++_index), new QueueCommand(_now, [change]), _bounds, outcomes);
        return outcomes[0];
    }
}
