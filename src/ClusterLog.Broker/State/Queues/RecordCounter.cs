namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Counts a partition's records by offset range, without reading the log. It leaves out the offsets that are empty or
/// freed. Figures and the leader's limits use it; applying an entry never depends on it. Owned by the group's shard.
/// </summary>
internal sealed class RecordCounter(IQueueHost partition)
{
    // The offsets that are both empty and freed, and what they were computed from.
    private (EmptyOffsets Offsets, FreedOffsets Freed, EmptyOffsets Empty, long Revision)? _both;

    /// <summary>
    /// Null until the log starts tracking them; only aborted records are known until then. Replicated.
    /// </summary>
    public EmptyOffsets? Empty { get; set; }

    /// <summary>The records from <paramref name="first"/> up to, but not including, <paramref name="end"/>.</summary>
    public long Count(long first, long end)
    {
        var kept = partition.Freed.CountKept(first, end);
        return kept == 0 ? 0
            : Empty is null ? Math.Max(0, kept - partition.Aborted.CountIn(first, end))
            : kept - Empty.CountIn(first, end) + CountEmptyAndFreed(Empty, first, end);
    }

    /// <summary>A running total of the records below an offset, for rates. Trimming does not lower it.</summary>
    public long CountEver(long end) => end - (Empty?.CountBelow(end) ?? 0);

    /// <summary>The records of a range, and the offset of the first of them.</summary>
    public WaitingRecords Find(long first, long end) =>
        Count(first, end) is > 0 and var count ? new(count, Skip(first, end, 1) - 1) : new(0, Math.Max(first, end));

    /// <summary>
    /// The offset after the first <paramref name="count"/> records of a range, which has at least so many.
    /// </summary>
    public long Skip(long first, long end, long count)
    {
        var (low, high) = (first + count, end);
        if (Count(first, low) == count)
        {
            return low;
        }

        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = Count(first, middle) >= count ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private long CountEmptyAndFreed(EmptyOffsets empty, long first, long end)
    {
        var freed = partition.Freed;
        if (first >= freed.End)
        {
            return 0;
        }

        if (_both is not { } both || (both.Freed, both.Empty, both.Revision) != (freed, empty, empty.Revision))
        {
            _both = both = (new EmptyOffsets(rangesMax: int.MaxValue), freed, empty, empty.Revision);
            foreach (var range in freed.Ranges)
            {
                both.Offsets.Append(range.First, range.End, empty.CountIn(range.First, range.End));
            }
        }

        // That set is exact only between freed ranges, so each bound first moves to the end of its range.
        var (from, to) = (freed.Pass(first), freed.Pass(end));
        return empty.CountIn(first, from) + both.Offsets.CountIn(from, to) - empty.CountIn(end, to);
    }
}
