using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Reads the records at given offsets of a partition that this broker leads, with bounded memory.</summary>
internal static class RecordScanner
{
    /// <summary>One read is sized for the wanted records among this many offsets.</summary>
    private const int WindowOffsets = 1_024;

    private const int BytesPerRecord = 1 << 10;

    /// <summary>Receives one stored record, whose bytes are valid only during the call.</summary>
    /// <param name="record">Null if the batch has no decodable record at the offset.</param>
    public delegate void Visitor(long offset, RecordBatchHeader batch, BatchRecord? record);

    /// <summary>Visits the offsets in order, except those that are deleted or not written yet.</summary>
    /// <exception cref="BrokerException">The partition cannot be read here: NotLeader and the like.</exception>
    public static async Task ScanAsync(
        LeaseReader reader, PartitionInfo partition, IEnumerable<long> offsets, Visitor visit)
    {
        var left = new Queue<long>(offsets.Distinct().Order());
        while (left.TryPeek(out var first))
        {
            using var memory = reader.NewBuffers();
            var bytes = BytesPerRecord * left.TakeWhile(offset => offset - first < WindowOffsets).Count();
            long start;
            IReadOnlyList<LogEntry> entries;
            try
            {
                (start, entries) = await reader.ReadFromAsync(partition, first, bytes, memory, isUncommitted: true);
            }
            catch (BrokerException error) when (error.Code == ErrorCode.OffsetOutOfRange)
            {
                // This offset and all later ones lie beyond the end.
                return;
            }

            foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
            {
                VisitBatch(entry, left, visit);
            }

            while (left.TryPeek(out var next) && (next == first || next < start))
            {
                left.Dequeue();
            }
        }
    }

    private static void VisitBatch(LogEntry entry, Queue<long> left, Visitor visit)
    {
        if (!left.TryPeek(out var first) || first >= entry.NextOffset
            || !RecordBatchHeader.TryRead(entry.Payload.Span, out var header))
        {
            return;
        }

        var record = default(BatchRecord);
        var hasRecord = RecordBatchReader.TryOpen(entry.Payload, out var batch).IsValid && batch.TryRead(out record);
        while (left.TryPeek(out var offset) && offset < entry.NextOffset)
        {
            while (hasRecord && record.Offset < offset)
            {
                hasRecord = batch.TryRead(out record);
            }

            if (left.Dequeue() >= header.BaseOffset)
            {
                visit(offset, header, hasRecord && record.Offset == offset ? record : null);
            }
        }
    }
}
