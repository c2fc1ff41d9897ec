using ClusterLog.Broker.Partitions;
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
    private readonly HashSet<long> _storedAgain = [];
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

            if (id.Length > 0 && _offsets.ContainsKey(id))
            {
                _storedAgain.Add(offset);
            }

            _offsets[id] = offset;
        }
    }

    /// <summary>
    /// What a producer is told, with the one thing mended that a leader cannot know (docs/queues.md, "Message ids"): a duplicate whose original
    /// was deleted, and whose id another has stored again right behind the batch, passes for new when the batch is repeated.
    /// </summary>
    /// <param name="baseOffset">That of the batch.</param>
    /// <param name="offsets">Of each record; empty where they follow from the first.</param>
    /// <param name="sent">What it has sent.</param>
    /// <param name="find">Finds the committed entry that holds an offset.</param>
    public IReadOnlyList<long> MarkStoredAgain(long baseOffset, IReadOnlyList<long> offsets, ProducerBatch sent, Func<long, LogEntry?> find)
    {
        long[] told = offsets.Count > 0 ? [.. offsets] : [.. Enumerable.Range(0, sent.RecordCount).Select(i => baseOffset + i)];
        long[] marked = [.. told.Select(offset => _storedAgain.Contains(offset) && !IsOf(sent, find(offset)!) ? ~offset : offset)];
        return marked.SequenceEqual(told) ? offsets : marked;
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

    private static bool IsOf(ProducerBatch sent, LogEntry entry) => RecordBatchHeader.TryRead(entry.Payload.Span, out var stored)
        && (stored.ProducerId, stored.ProducerEpoch, stored.BaseSequence) == (sent.Header.ProducerId, sent.Header.ProducerEpoch, sent.Header.BaseSequence);

    private static Dictionary<long, WorkloadRecord> Read(LogEntry entry)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        WorkloadRecord.Read(entry.Payload, records);
        return records;
    }
}
