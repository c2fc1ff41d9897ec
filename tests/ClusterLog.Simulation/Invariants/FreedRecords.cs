using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Invariants;

/// <summary>
/// The records of a group that committed commands have named as done, expired or trimmed: no others may go out of its entries. That they were done is for
/// <see cref="QueueHistory"/> to judge.
/// </summary>
internal sealed class FreedRecords
{
    private readonly OffsetSet _named = new();

    /// <summary>An entry is committed.</summary>
    public void Commit(LogEntry entry)
    {
        var ranges = (entry.Kind == EntryKind.Command ? PartitionCommandCodec.Decode(entry.Payload, out _) : null) switch
        {
            FreeCommand free => free.Ranges,
            ExpireCommand { Subscription.Value: 0 } expire => expire.Ranges,
            TrimCommand { StartOffset: > 0 } trim => [(0, trim.StartOffset)],
            _ => [],
        };
        foreach (var (first, end) in ranges)
        {
            _named.Add(first, end);
        }
    }

    /// <summary>Whether an entry's batch is, byte for byte, the one that was produced without some of these.</summary>
    public bool IsThinned(LogEntry produced, LogEntry found)
    {
        if (_named.CountIn(produced.BaseOffset, produced.NextOffset) == 0)
        {
            return false;
        }

        var left = new Dictionary<long, WorkloadRecord>();
        WorkloadRecord.Read(found.Payload, left);
        return CompactedBatch.TryCompact(produced.Payload, record => left.ContainsKey(record.Offset) || !_named.Contains(record.Offset)) is { } expected
            && found.Payload.Span.SequenceEqual(expected);
    }
}
