using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Estimates the size and age of a partition's records without reading from disk: records that are not in memory are
/// known by their segment's index. Owned by the group's shard.
/// </summary>
internal sealed class RecordEstimator(IQueueHost partition)
{
    /// <summary>The most ranges of records that are weighed at one look, which comes with each commit. Others count for nothing.</summary>
    public const int RangesWeighedMax = 256;

    private readonly List<LogEntry> _found = [];

    private Replica Replica => partition.Replica;

    private FreedOffsets Freed => partition.Freed;

    /// <summary>The bytes of records that wait, as large as those from the first of them on are on average.</summary>
    public long BytesOf(WaitingRecords waiting)
    {
        // Aborted records take their share of the stored bytes.
        var end = Replica.Log.NextOffset;
        var records = partition.Records.Count(waiting.First, end) + partition.Aborted.CountIn(waiting.First, end);
        return records <= 0 ? 0 : (long)((double)BytesFrom(waiting.First) * waiting.Count / records);
    }

    /// <summary>Whether waiting records reach the limit of records, or by their estimate that of bytes.</summary>
    public bool Reaches(WaitingRecords waiting, DepthLimits limits) =>
        (limits.Records != DepthLimits.Unlimited && waiting.Count >= limits.Records)
        || (limits.Bytes != DepthLimits.Unlimited && BytesOf(waiting) >= limits.Bytes);

    /// <summary>
    /// The offset below which records are surely beyond a limit of bytes; 0 for none. For those who delete: no average enters it.
    /// </summary>
    /// <param name="ranges">The records that count, all committed, the last ones first.</param>
    /// <param name="bytesMax">The limit.</param>
    public long PassExcess(IEnumerable<(long First, long End)> ranges, long bytesMax) =>
        PassExcess(ranges.Take(RangesWeighedMax), bytesMax, BytesWithin);

    /// <summary>The same for any measure of a range of offsets.</summary>
    public static long PassExcess(IEnumerable<(long First, long End)> ranges, long max, Func<long, long, long> measure)
    {
        foreach (var (first, end) in ranges)
        {
            var size = measure(first, end);
            if (size > max)
            {
                var (low, high) = (first + 1, end);
                while (low < high)
                {
                    var middle = low + ((high - low) / 2);
                    (low, high) = measure(middle, end) <= max ? (low, middle) : (middle + 1, high);
                }

                return low;
            }

            max -= size;
        }

        return 0;
    }

    /// <summary>The offsets of the committed batch that has one; that one alone where the batch is not in memory.</summary>
    public (long First, long End) BatchAt(long offset) =>
        TryFind(offset, out var entry) && entry is not null ? (entry.BaseOffset, entry.NextOffset) : (offset, offset + 1);

    /// <summary>When the batch with an offset was produced, in Unix milliseconds; null where it is not committed, or not known.</summary>
    public long? TimeAt(long offset) => TryFind(offset, out var entry)
        ? entry?.MaxTimestamp
        : partition.RemoteAt(offset)?.Find(offset)?.Info.MaxTimestamp ?? Replica.Log.TimeOfNextOffset(offset);

    /// <summary>One past the committed records from an offset on that are all older than a time; the offset where there are none.</summary>
    public long PassOlder(long offset, long unixMilliseconds)
    {
        offset = partition.RemoteAt(offset)?.SkipOlder(offset, unixMilliseconds) ?? offset;
        var end = partition.RemoteAt(offset) is not null ? offset
            : !TryFind(offset, out var entry) ? Replica.Log.OffsetOfOlderThan(unixMilliseconds, offset)
            : entry is null || entry.MaxTimestamp >= unixMilliseconds ? offset
            : Replica.Log.FindInMemoryByTimestamp(unixMilliseconds, offset, Replica.Applied)?.BaseOffset ?? partition.HighWatermark;
        return Math.Max(offset, Math.Min(end, partition.HighWatermark));
    }

    /// <summary>
    /// About the bytes of the log from an offset on. Between records that are freed the others count as average ones, since the files may
    /// have all of them still; but for no more than the files have.
    /// </summary>
    private long BytesFrom(long offset) => offset < Freed.End
        ? Math.Min((Freed.CountKept(offset, Freed.End) * partition.Queues.RecordBytes) + StoredBytesFrom(Freed.End), StoredBytesFrom(offset))
        : StoredBytesFrom(offset);

    private long StoredBytesFrom(long offset) => partition.RemoteAt(offset) is { } remote
        ? remote.BytesWithin(offset, Replica.Log.FirstOffset) + Replica.Log.BytesFrom(Replica.Log.FirstOffset)
        : Replica.Log.BytesFrom(offset);

    private long BytesWithin(long first, long end) => partition.RemoteAt(first) is { } remote && Math.Min(end, Replica.Log.FirstOffset) is var local
        ? remote.BytesWithin(first, local, isLowerBound: true) + (local < end ? Replica.Log.BytesWithin(local, end) : 0)
        : Replica.Log.BytesWithin(first, end);

    /// <summary>Finds the batch with an offset, null where none is committed; false where it is not in memory.</summary>
    private bool TryFind(long offset, out LogEntry? entry)
    {
        _found.Clear();
        var isInMemory = partition.RemoteAt(offset) is null && Replica.Log.TryReadFrom(offset, Replica.Applied, bytesMax: 1, _found);
        entry = _found.Count > 0 ? _found[0] : null;
        _found.Clear();
        return isInMemory;
    }
}
