using ClusterLog.Broker.Controllers.Tracing;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What a partition's log tells of the record at offset 12.</summary>
public sealed class RecordTraceTests
{
    private const long Offset = 12;

    private static readonly LogIndex Subscription = new(7);

    private readonly RecordTrace _trace = new(Subscription, Offset);

    [Fact]
    public void Take_EntriesOfAllKinds_TellsWhatConcernsTheRecord()
    {
        _trace.Take(new LogEntry(new LogIndex(1), new Term(1), EntryKind.Data, 0, 12, 5, default));
        _trace.Take(new LogEntry(new LogIndex(2), new Term(1), EntryKind.Data, 12, 1, 6, default));
        var note = new LeaseNote(Subscription, At: 50, LeaseMs: 10, "me", [new(2, 3, 3, 1, 0), new(11, 2, 3, 2, 1)]);
        Take(4, now: 55, [Settle(10, 2, SettleVerb.Ack), Settle(12, 1, SettleVerb.Fail, at: 90, "no")], note, note with { Subscription = new(8) });
        Take(5, now: 70, [new CopiedChange(Subscription, 0, Offset: 11), new CopiedChange(Subscription, 1, Offset: Offset)]);
        Take(6, now: 71, [new SortChange(Subscription, 10, 13, [(12, 13)]), new SortChange(Subscription, 10, 13, [(10, 12)])]);
        Take(7, now: 72, [new SeekChange(Subscription, 13), new SeekChange(Subscription, 12), new SeekChange(Subscription, 13, SkipsEarlier: true)]);
        Assert.Equal(
            [
                new(2, WorkEventKind.Appended, 6, 0, 0, 0, ""),
                new(3, WorkEventKind.Leased, 50, 3, 60, 2, "me"),
                new(4, WorkEventKind.Failed, 55, 3, 90, 0, "no"),
                new(5, WorkEventKind.DeadLettered, 70, 0, 0, 0, ""),
                new(6, WorkEventKind.Filtered, 71, 0, 0, 0, ""),
                new(7, WorkEventKind.Sought, 72, 0, 0, 0, ""),
                new(7, WorkEventKind.Skipped, 72, 0, 0, 0, ""),
            ],
            _trace.Events);
    }

    private static SettleChange Settle(long first, int count, SettleVerb verb, long at = 0, string reason = "") =>
        new(Subscription, first, count, Token: 3, verb, at, FailuresMax: 0, reason);

    private void Take(ulong index, long now, QueueChange[] changes, params LeaseNote[] notes) => _trace.Take(new LogEntry(
        new LogIndex(index), new Term(1), EntryKind.Command, 13, 0, 0,
        new QueueCommand(now, changes) { Notes = notes }.Encode()));
}
