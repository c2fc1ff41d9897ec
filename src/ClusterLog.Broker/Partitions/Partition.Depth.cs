using ClusterLog.Broker.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Partitions;

/// <content>
/// How large and how old records are, for those who bound what waits. Looked up without reading from disk, and so about: what is not in
/// memory is known by its segment's index.
/// </content>
internal sealed partial class Partition
{
    private readonly DepthGate _gate;
    private readonly List<LogEntry> _found = [];

    /// <summary>The bytes of records that wait, as large as those from the first of them on are on average.</summary>
    public long BytesOf(WaitingRecords waiting)
    {
        var records = Freed.CountKept(waiting.First, Replica.Log.NextOffset);
        return records <= 0 ? 0 : (long)((double)BytesFrom(waiting.First) * waiting.Count / records);
    }

    /// <summary>
    /// The bytes of the log from an offset on. Between records that are freed the others count as average ones: how much of that part a
    /// replica has taken out of its files must not matter.
    /// </summary>
    public long BytesFrom(long offset) => offset < Freed.End
        ? (Freed.CountKept(offset, Freed.End) * Queues.RecordBytes) + Replica.Log.BytesFrom(Freed.End)
        : Replica.Log.BytesFrom(offset);

    /// <summary>When the batch with an offset was produced, in Unix milliseconds; null where it is not committed, or not known.</summary>
    public long? TimeAt(long offset) => TryFind(offset, out var entry) ? entry?.MaxTimestamp : Replica.Log.TimeOfNextOffset(offset);

    /// <summary>One past the committed records from an offset on that are all older than a time; the offset where there are none.</summary>
    public long PassOlder(long offset, long unixMilliseconds)
    {
        var end = !TryFind(offset, out var entry) ? Replica.Log.OffsetOfOlderThan(unixMilliseconds, offset)
            : entry is null || entry.MaxTimestamp >= unixMilliseconds ? offset
            : Replica.Log.FindInMemoryByTimestamp(unixMilliseconds, offset, Replica.Applied)?.BaseOffset ?? HighWatermark;
        return Math.Max(offset, Math.Min(end, HighWatermark));
    }

    /// <summary>Finds the batch with an offset, null where none is committed; false where it is not in memory.</summary>
    private bool TryFind(long offset, out LogEntry? entry)
    {
        _found.Clear();
        var isInMemory = Replica.Log.TryReadFrom(offset, Replica.Applied, bytesMax: 1, _found);
        entry = _found.Count > 0 ? _found[0] : null;
        _found.Clear();
        return isInMemory;
    }
}
