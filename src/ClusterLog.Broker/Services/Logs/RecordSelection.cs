using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>The first records of a <see cref="BatchScan"/>, copied out of their batches.</summary>
internal sealed class RecordSelection
{
    public List<IdentifiedBatch> Batches { get; } = [];

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>The first wanted offset that it has not covered; <see cref="long.MaxValue"/> for none.</summary>
    public long Next { get; private set; }

    /// <param name="needsOne">Whether the first record is taken whatever its size.</param>
    public static async Task<RecordSelection> ReadAsync(BatchScan scan, int countMax, long bytesMax, bool needsOne)
    {
        var selection = new RecordSelection();
        await foreach (var batch in scan.ReadAsync())
        {
            if (selection.Add(scan, batch, countMax, bytesMax, needsOne) is { } next)
            {
                selection.Next = next;
                return selection;
            }
        }

        selection.Next = scan.Position;
        return selection;
    }

    /// <summary>The first so many offsets of some ranges, and the offset after them if there are more.</summary>
    private static (List<(long First, long End)> Taken, long? Next) Split(
        List<(long First, long End)> ranges, long count)
    {
        var taken = new List<(long First, long End)>();
        foreach (var (first, end) in ranges)
        {
            var cut = first + Math.Min(count, end - first);
            if (cut > first)
            {
                taken.Add((first, cut));
            }

            if (cut < end)
            {
                return (taken, cut);
            }

            count -= end - first;
        }

        return (taken, null);
    }

    /// <summary>A whole batch that needs no decompression or conversion is not taken apart.</summary>
    private static byte[]? Copy(LogEntry entry, List<(long First, long End)> ranges) =>
        ranges is [var only] && only == (entry.BaseOffset, entry.NextOffset)
        && !KafkaBatch.Is(entry.Payload.Span)
        && RecordBatchHeader.TryRead(entry.Payload.Span, out var header)
        && header.Attributes.Compression == CompressionType.None
            ? entry.Payload.ToArray()
            : CompactedBatch.TryExtract(entry.Payload, ranges);

    /// <summary>Returns the first offset that did not fit, if any.</summary>
    private long? Add(BatchScan scan, ScannedBatch batch, int countMax, long bytesMax, bool needsOne)
    {
        var records = scan.FindRecords(batch);
        var count = (int)Math.Min(countMax - Count, records.Sum(static range => range.End - range.First));
        for (; count > 0; count /= 2)
        {
            var (taken, next) = Split(records, count);
            var extract = Copy(batch.Entry, taken) ?? throw scan.Unreadable(batch);
            var isFirst = needsOne && Count == 0;
            if (Bytes + extract.Length <= bytesMax || (isFirst && count == 1))
            {
                Batches.Add(new(batch.Time, extract));
                (Count, Bytes) = (Count + count, Bytes + extract.Length);
                return next;
            }

            if (!isFirst)
            {
                break;
            }
        }

        return records.Count > 0 ? records[0].First : null;
    }
}
