using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Tracing;

/// <summary>
/// Finds what a partition's log says of one record as work. It tells what was to become of it: whether a lease was over by then is for
/// whoever has the whole story to see. One thread at a time.
/// </summary>
/// <param name="subscription">Whose work it is.</param>
/// <param name="offset">The record.</param>
internal sealed class RecordTrace(LogIndex subscription, long offset)
{
    private readonly List<TracedEvent> _events = [];

    // Acks that wait for their transactions, by producer.
    private readonly Dictionary<long, TracedEvent> _held = [];

    /// <summary>What was found, as the log has it.</summary>
    public IReadOnlyList<TracedEvent> Events => _events;

    /// <summary>Takes the next committed entry.</summary>
    public void Take(LogEntry entry)
    {
        var decoded = entry.Kind == EntryKind.Command ? PartitionCommandCodec.Decode(entry.Payload, out _) : null;
        FollowTransactions(entry, decoded);
        if (entry.Kind == EntryKind.Data && entry.BaseOffset <= offset && offset < entry.NextOffset)
        {
            Add(entry.Index, WorkEventKind.Appended, entry.MaxTimestamp);
        }
        else if (decoded is QueueCommand command)
        {
            foreach (var note in command.Notes.Where(note => note.Subscription == subscription))
            {
                Take(note);
            }

            foreach (var change in command.Changes.Where(change => change.Subscription == subscription))
            {
                Take(entry.Index, command.Now, change);
            }
        }
    }

    private void Take(LeaseNote note)
    {
        foreach (var lease in note.Leases.Where(lease => IsIn(lease.First, lease.First + lease.Count)))
        {
            var until = note.LeaseMs > 0 ? note.At + note.LeaseMs : 0;
            _events.Add(new TracedEvent(
                lease.Token, WorkEventKind.Leased, note.At, lease.Token, until, lease.Deliveries, note.Holder));
        }
    }

    private void Take(LogIndex entry, long now, QueueChange change)
    {
        switch (change)
        {
            case SettleChange { Verb: not SettleVerb.Isolate } settle when IsIn(settle.First, settle.First + settle.Count):
                var kind = (WorkEventKind)(settle.Verb == SettleVerb.Return ? SettleVerb.Release : settle.Verb);
                _events.Add(new TracedEvent(
                    entry.Value, kind, now, settle.Token, settle.At, Deliveries: 0, settle.Reason));
                break;
            case DiscardChange { Reason: not DiscardReason.Purged } discard when discard.Ranges.Any(range => IsIn(range.First, range.End)):
                _events.Add(new TracedEvent(entry.Value, WorkEventKind.Skipped, now, Token: 0, UntilMs: 0, Deliveries: 0, discard.ReasonText));
                break;
            case AckPendingChange ack when ack.Ranges.Any(range => IsIn(range.First, range.End)):
                Add(entry, WorkEventKind.Acked, now);
                break;
            case UndeliverChange returned when returned.Ranges.Any(range => IsIn(range.First, range.End)):
                Add(entry, WorkEventKind.Released, now);
                break;
            case CopiedChange { HasOffset: true } copied
                when IsIn(copied.Offset, copied.Offset + Math.Max(1, copied.Count)):
                Add(entry, copied.RetryAt > 0 ? WorkEventKind.Released : WorkEventKind.DeadLettered, now);
                break;
            case SortChange sort when IsIn(sort.First, sort.End) && !sort.Kept.Any(kept => IsIn(kept.First, kept.End)):
                Add(entry, WorkEventKind.Filtered, now);
                break;
            case SeekChange seek when offset >= seek.Offset:
                Add(entry, WorkEventKind.Sought, now);
                break;
            case SeekChange { SkipsEarlier: true }:
                Add(entry, WorkEventKind.Skipped, now);
                break;
        }
    }

    private void FollowTransactions(LogEntry entry, IPartitionCommand? command)
    {
        if (command is HoldAcksCommand hold)
        {
            foreach (var ack in hold.Acks.Where(ack => ack.Subscription == subscription && IsIn(ack.First, ack.First + ack.Count)))
            {
                _held[hold.Producer.Id] = new(entry.Index.Value, (WorkEventKind)SettleVerb.Ack, hold.Now, ack.Token, UntilMs: 0, Deliveries: 0, string.Empty);
            }
        }

        var (producer, isCommitted) = command is ParticipantCommand { IsCommitted: { } outcome } end ? (end.Producer.Id, outcome)
            : entry.Kind == EntryKind.Data && RecordBatchHeader.TryRead(entry.Payload.Span, out var header) && header.Attributes.IsControl
                ? (header.ProducerId, TransactionMarker.IsCommit(header))
            : (ProducerEpoch.None.Id, false);
        if (_held.Remove(producer, out var acked) && isCommitted)
        {
            _events.Add(acked);
        }
    }

    private bool IsIn(long first, long end) => first <= offset && offset < end;

    private void Add(LogIndex entry, WorkEventKind kind, long at) =>
        _events.Add(new TracedEvent(entry.Value, kind, at, Token: 0, UntilMs: 0, Deliveries: 0, string.Empty));
}
