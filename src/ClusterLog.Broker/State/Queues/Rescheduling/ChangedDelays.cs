namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>
/// The delayed records of a partition that were cancelled or rescheduled. It applies to every queue, including one
/// that opens or seeks back later. Replicated, so none of its constants may ever change. Owned by the group's shard.
/// </summary>
internal sealed class ChangedDelays
{
    /// <summary>The most new due times: about 2 MB in a checkpoint.</summary>
    public const int DueTimesMax = 100_000;

    /// <summary>The most chunks of 4,096 offsets that hold cancelled records: 4 MiB in a checkpoint.</summary>
    public const int CancelledChunksMax = 8_192;

    /// <summary>
    /// Changes are remembered this far below the partition's start. A queue deletes a cancelled record within seconds,
    /// and a retry of the call must still get the same answer.
    /// </summary>
    public const long RememberedOffsets = 1 << 20;

    private static readonly Comparer<NewDueTime> ByOffset =
        Comparer<NewDueTime>.Create(static (a, b) => a.Offset.CompareTo(b.Offset));

    /// <summary>Invariant: no queue has one of these aside or outstanding, and none has a new due time.</summary>
    public OffsetSet Cancelled { get; } = new();

    /// <summary>In offset order.</summary>
    public SortedSet<NewDueTime> DueTimes { get; } = new(ByOffset);

    /// <summary>One past the highest changed offset; 0 for none.</summary>
    public long End
    {
        get
        {
            var end = DueTimes.Count > 0 ? DueTimes.Max.Offset + 1 : 0;
            if (Cancelled.Count > 0)
            {
                end = Math.Max(end, Cancelled.RangesIn(Cancelled.Chunks[^1].Start, long.MaxValue).Last().End);
            }

            return end;
        }
    }

    /// <summary>A record's new due time; null if it has none.</summary>
    public long? DueAtOf(long offset) => DueTimes.TryGetValue(At(offset), out var found) ? found.DueAt : null;

    /// <summary>Returns false, and changes nothing, at <see cref="CancelledChunksMax"/>.</summary>
    public bool TryCancel(long offset)
    {
        Cancelled.Add(offset, offset + 1);
        if (Cancelled.Chunks.Count > CancelledChunksMax)
        {
            Cancelled.Remove(offset, offset + 1);
            return false;
        }

        DueTimes.Remove(At(offset));
        return true;
    }

    /// <summary>Returns false, and changes nothing, at <see cref="DueTimesMax"/>.</summary>
    public bool TryReschedule(NewDueTime time)
    {
        DueTimes.Remove(time);
        return DueTimes.Count < DueTimesMax && DueTimes.Add(time);
    }

    /// <summary>The rescheduled records of a range that start to age at or after a time, in ascending order.</summary>
    public IEnumerable<(long First, long End)> DueSince(long first, long end, long since) => Within(first, end)
        .Where(time => time.AgesFrom >= since)
        .Select(static time => (time.Offset, time.Offset + 1));

    /// <summary>The others: those that have started to age before a time.</summary>
    public IEnumerable<(long First, long End)> DueBefore(long first, long end, long before) => Within(first, end)
        .Where(time => time.AgesFrom < before)
        .Select(static time => (time.Offset, time.Offset + 1));

    /// <summary>What remains of ascending ranges without the cancelled records.</summary>
    public List<(long First, long End)> WithoutCancelled(IEnumerable<(long First, long End)> ranges) =>
        [.. ranges.SelectMany(range => OffsetRanges.Except([range], Cancelled.RangesIn(range.First, range.End)))];

    /// <summary>
    /// The picks without the records that are not due. The leader picks before an earlier entry is applied, which may
    /// have postponed them.
    /// </summary>
    public IEnumerable<QueuePick> WithoutPostponed(IEnumerable<QueuePick> picks, long now)
    {
        foreach (var pick in picks)
        {
            var postponed = Within(pick.First, pick.First + pick.Count)
                .Where(time => time.DueAt > now)
                .Select(static time => (time.Offset, time.Offset + 1));
            foreach (var (first, end) in OffsetRanges.Except([(pick.First, pick.First + pick.Count)], postponed))
            {
                yield return pick with { First = first, Count = (int)(end - first) };
            }
        }
    }

    /// <summary>Forgets the changes that lie more than <see cref="RememberedOffsets"/> below a new start.</summary>
    public void TrimTo(long start)
    {
        var keptFrom = Math.Max(0, start - RememberedOffsets);
        Cancelled.Remove(0, keptFrom);
        while (DueTimes.Count > 0 && DueTimes.Min.Offset < keptFrom)
        {
            DueTimes.Remove(DueTimes.Min);
        }
    }

    /// <summary>A copy that another thread may own.</summary>
    public ChangedDelays Copy()
    {
        var copy = new ChangedDelays();
        copy.Cancelled.Add(Cancelled);
        copy.DueTimes.UnionWith(DueTimes);
        return copy;
    }

    private static NewDueTime At(long offset) => new(offset, 0, 0);

    private SortedSet<NewDueTime> Within(long first, long end) =>
        first < end ? DueTimes.GetViewBetween(At(first), At(end - 1)) : new(ByOffset);
}
