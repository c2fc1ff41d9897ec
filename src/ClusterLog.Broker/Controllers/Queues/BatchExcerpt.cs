using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Some records of a committed batch, in memory of their own. Immutable.</summary>
/// <param name="Entry">The batch's entry, with a batch of only these records; with no bytes where it is not worth cutting, or cannot be cut.</param>
/// <param name="Offsets">Of the records, ascending.</param>
/// <param name="LastDue">When the last of them is due, in Unix milliseconds.</param>
internal sealed record BatchExcerpt(LogEntry Entry, long[] Offsets, long LastDue)
{
    private const int OverheadBytes = 128;

    /// <summary>The memory that it takes, about.</summary>
    public long SizeBytes => OverheadBytes + Entry.SizeBytes + (sizeof(long) * Offsets.Length);

    /// <summary>Cuts records out of a batch.</summary>
    /// <param name="entry">The batch's.</param>
    /// <param name="records">Of that batch, by offset; at least one.</param>
    public static BatchExcerpt Of(LogEntry entry, List<SortedRecord> records)
    {
        long[] offsets = [.. records.Select(static record => record.Offset).Distinct()];

        // Where most of a batch is wanted, to read it when it is due wastes little.
        var cut = offsets.Length > 1 && 2 * offsets.Length >= entry.OffsetCount
            ? null
            : CompactedBatch.TryExtract(entry.Payload, [.. offsets.Select(static offset => (offset, offset + 1))]);

        // Decompressed, large records might not fit into their worker's frames.
        cut = cut?.Length > Math.Max(entry.Payload.Length, ProtocolLimits.RecordBytesMax) ? null : cut;
        return new BatchExcerpt(entry with { Payload = cut }, offsets, records.Max(static record => record.NotBefore));
    }

    /// <summary>Whether the records from one offset up to, not including, another are among its own.</summary>
    public bool Covers(long first, long end)
    {
        var at = Array.BinarySearch(Offsets, first);
        return at >= 0 && end - first <= Offsets.Length - at && Offsets[at + (int)(end - first) - 1] == end - 1;
    }
}
