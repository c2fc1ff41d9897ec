using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What becomes of a queue's records when it goes on elsewhere. Records 10 to 19 were handed out, and 20 to 29 set aside.</summary>
public sealed class SeekingTests
{
    private const long HighWatermark = 50;

    private static readonly LogIndex Subscription = new(7);

    private readonly QueueTable _table = new();
    private ulong _index;

    public SeekingTests()
    {
        Apply(new OpenChange(Subscription, 10));
        Apply(Lease(10));
        Apply(new SortChange(Subscription, 20, 30, [(20, 30)]));
        Assert.Equal(ErrorCode.None, Apply(Settle(10, 2, SettleVerb.Ack)).Error);
        Assert.Equal(ErrorCode.None, Apply(Settle(12, 1, SettleVerb.Reject)).Error);
        Assert.Equal(ErrorCode.None, Apply(Settle(16, 1, SettleVerb.Reject)).Error);
    }

    private PartitionQueue Queue => _table.Find(Subscription)!;

    [Fact]
    public void Seek_Back_MakesAllFromThereOnNewAndLeavesTheOthers()
    {
        Apply(new SeekChange(Subscription, 15));
        Assert.Equal((15, 12, 0), (Queue.Next, Queue.LowWatermark, Queue.Aside.Count));
        Assert.Equal([(12, 13, RunState.Dead), (13, 15, RunState.Leased)], Queue.Runs.InOrder.Select(static run => (run.First, run.End, run.State)));

        // Leases of what is new are void, the others are not; and so it is with letters.
        Assert.Equal(ErrorCode.LeaseLost, Apply(Settle(15, 1, SettleVerb.Ack)).Error);
        Assert.Equal(ErrorCode.LeaseLost, Apply(Settle(14, 2, SettleVerb.Ack)).Error);
        Assert.Equal(ErrorCode.None, Apply(Settle(13, 2, SettleVerb.Ack)).Error);
        Apply(new CopiedChange(Subscription, Letter: 1));
        Assert.Equal(1, Queue.Runs.Dead);
        Assert.Equal([new QueueLease(15, 20, _index + 1, Deliveries: 1, Failures: 0)], Apply(Lease(20)).Leases);
        Assert.Equal(ErrorCode.None, Apply(new SettleChange(Subscription, 16, 1, _index, SettleVerb.Reject, 0, 0, "no")).Error);
        Assert.Equal([0, 2], Queue.Runs.InOrder.Where(static run => run.State == RunState.Dead).Select(static run => run.At));
    }

    [Theory]
    [InlineData(15)]
    [InlineData(25)]
    [InlineData(40)]
    public void Seek_ThatSkips_LeavesNothingBefore(long offset)
    {
        Apply(new SeekChange(Subscription, offset, SkipsEarlier: true));
        Assert.Equal((offset, offset, 0, 0), (Queue.Next, Queue.LowWatermark, Queue.Aside.Count, Queue.Runs.Records));
        Assert.Equal(offset, Assert.Single(Apply(Lease(1)).Leases).First);
    }

    [Theory]
    [InlineData(15, "12")]
    [InlineData(40, "12 16")]
    public void Seek_ThatSkipsAndKeepsLetters_LeavesOnlyTheDeadBefore(long offset, string dead)
    {
        Apply(new SeekChange(Subscription, offset, SkipsEarlier: true) { KeepsLetters = true });

        Assert.Equal(dead, ListOutstanding(RunState.Dead));
        Assert.Equal(offset - 12 - Queue.Runs.Dead, _table.Counts.Purged);
        Apply(new CopiedChange(Subscription, Letter: 0) { Count = 2 });
        Assert.Equal((offset, 0, 0), (Queue.LowWatermark, Queue.Aside.Count, Queue.Runs.Records));
    }

    [Fact]
    public void Seek_ToASnapshot_KeepsTheLettersOfRecordsThatItDoesNotReplay()
    {
        var snapshot = new LogIndex(8);
        Apply(new OpenChange(snapshot, 0));
        Apply(new SeekChange(snapshot, 0, SkipsEarlier: true) { Source = Subscription, KeepsLetters = true });
        Assert.Equal(ErrorCode.None, Apply(Settle(13, 1, SettleVerb.Reject)).Error);

        Apply(new SeekChange(Subscription, 0, SkipsEarlier: true) { Source = snapshot, KeepsLetters = true });

        Assert.Equal("12 16", ListOutstanding(RunState.Dead));
        Assert.Equal([(13, 16), (17, 30)], Queue.Aside.Ranges);
    }

    [Fact]
    public void Position_ThatKeepsLetters_LeavesOnlyTheDeadBefore()
    {
        Apply(new PositionChange(Subscription, RequestId: 1, new(10, 10, 10), 15, -1) { KeepsLetters = true });

        Assert.Equal(("12", 15), (ListOutstanding(RunState.Dead), Queue.Next));
    }

    [Fact]
    public void Seek_ForwardWithoutSkipping_ChangesNothing()
    {
        var before = QueueTableHex.Of(_table);
        Apply(new SeekChange(Subscription, 40));
        Assert.Equal(before, QueueTableHex.Of(_table));
    }

    [Fact]
    public void Seek_BeyondWhatThePartitionHolds_GoesToItsEnds()
    {
        Apply(new SeekChange(Subscription, 1_000, SkipsEarlier: true));
        Assert.Equal(HighWatermark, Queue.Next);
        Apply(new SeekChange(Subscription, 0), startOffset: 5);
        Assert.Equal(5, Queue.Next);
    }

    private static LeaseChange Lease(int recordsMax) => new(Subscription, recordsMax, LeaseMs: 100, FailuresMax: 3, new(OutstandingMax: 100));

    private static SettleChange Settle(long first, int count, SettleVerb verb) =>
        new(Subscription, first, count, Token: 2, verb, At: 0, FailuresMax: 0, verb == SettleVerb.Reject ? "no" : string.Empty);

    private string ListOutstanding(RunState expected)
    {
        Assert.All(Queue.Runs.InOrder, run => Assert.Equal((expected, 1), (run.State, run.Count)));
        return string.Join(' ', Queue.Runs.InOrder.Select(static run => run.First));
    }

    private QueueOutcome Apply(QueueChange change, long startOffset = 0)
    {
        List<QueueOutcome> outcomes = [];
        _table.Apply(new LogIndex(++_index), new QueueCommand(0, [change]), new QueueBounds(startOffset, HighWatermark), outcomes);
        return Assert.Single(outcomes);
    }
}
