using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Invariants;

/// <summary>
/// The committed records of a group by their message ids. In a simulation no id comes again when its topic may have forgotten it, unless
/// its record was deleted.
/// </summary>
internal sealed class IdentifiedRecords(GroupId group)
{
    private readonly Dictionary<string, long> _offsets = [];
    private long _start;

    /// <summary>An entry is committed.</summary>
    public void Commit(LogEntry entry)
    {
        if (entry.Kind == EntryKind.Command && PartitionCommandCodec.Decode(entry.Payload, out _) is TrimCommand trim)
        {
            _start = Math.Max(_start, trim.StartOffset);
        }

        if (entry.Kind != EntryKind.Data
            || !RecordBatchHeader.TryRead(entry.Payload.Span, out var header)
            || !DeliveryBlock.MayHaveMessageIds(entry.Payload.Span, header))
        {
            return;
        }

        foreach (var (offset, record) in Read(entry))
        {
            var id = record.Delivery.MessageId;
            if (id.Length > 0 && _offsets.TryGetValue(id, out var first) && first >= _start)
            {
                throw new ViolationException(
                    nameof(Invariant.OneRecordPerId), $"group {group} has id {id} at offset {first}, and stores it again at {offset}");
            }

            _offsets[id] = offset;
        }
    }

    /// <summary>A producer is told where its records are, of which some are others with the same ids.</summary>
    /// <param name="offsets">What it is told.</param>
    /// <param name="sent">What it has sent.</param>
    /// <param name="find">Finds the committed entry that holds an offset.</param>
    public void Acknowledged(IReadOnlyList<long> offsets, ProducerBatch sent, Func<long, LogEntry?> find)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        WorkloadRecord.Read(sent.Bytes, records);
        for (var i = 0; i < offsets.Count; i++)
        {
            var (expected, offset) = (records[i], offsets[i] < 0 ? ~offsets[i] : offsets[i]);
            var found = find(offset) is { } entry ? Read(entry).GetValueOrDefault(offset) : null;
            var isRight = offsets[i] < 0 ? found?.Delivery.MessageId == expected.Delivery.MessageId : found?.Number == expected.Number;
            if (!isRight)
            {
                throw new ViolationException(
                    nameof(Invariant.OneRecordPerId),
                    $"group {group} says that {expected} is at {offsets[i]}; committed at {offset} is {found}");
            }
        }
    }

    private static Dictionary<long, WorkloadRecord> Read(LogEntry entry)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        WorkloadRecord.Read(entry.Payload, records);
        return records;
    }
}
