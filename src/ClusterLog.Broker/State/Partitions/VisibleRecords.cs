using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>What a trim by length or by id is to delete.</summary>
/// <param name="LengthMax">The most visible records to keep.</param>
/// <param name="Before">The records below this offset go too.</param>
/// <param name="Limit">The most visible records to delete.</param>
internal readonly record struct TrimGoal(long LengthMax, long Before, bool IsApproximate, long Limit);

/// <summary>
/// Counts and selects the records that reads by id return, without reading the log: those that are committed and
/// neither deleted nor hidden. Valid for one turn of the group's shard.
/// </summary>
internal readonly struct VisibleRecords(Partition partition, HiddenOffsets hidden)
{
    /// <summary>An approximate trim deletes a multiple of this, like Redis with its default node size.</summary>
    private const int TrimStep = 100;

    private const int SelectedRangesMax = 10_000;

    /// <summary>The first offset that can be visible.</summary>
    public long First => partition.FirstOffset;

    /// <summary>The offset after the last one.</summary>
    public long End => LatestOffsetWork.EndOf(partition, isUncommitted: false);

    public long Count(long first = 0, long end = long.MaxValue)
    {
        (first, end) = (Math.Max(first, First), Math.Min(end, End));
        var records = partition.Records;
        var hasAllHidden = hidden.Ranges is [] || (hidden.Ranges[0].First >= first && hidden.Ranges[^1].End <= end);
        return hasAllHidden && records.Count(first, end) == end - first
            ? end - first - hidden.Count
            : hidden.Gaps(first, end).Sum(gap => records.Count(gap.First, gap.End));
    }

    /// <summary>The start offset that meets a goal. At most <see cref="First"/> if nothing is to be deleted.</summary>
    public long FindStart(TrimGoal goal)
    {
        var length = Count();
        var excess = Math.Max(length - goal.LengthMax, Count(0, goal.Before));
        var count = Math.Min(excess, goal.Limit);
        count -= goal.IsApproximate && count < length ? count % TrimStep : 0;
        if (count < excess || (goal.IsApproximate && count == 0))
        {
            return Skip(count);
        }

        // The whole goal is met, so the hidden records that it covers go too.
        return goal.LengthMax == 0 ? End : Math.Max(Skip(count), Math.Min(goal.Before, End));
    }

    /// <summary>The parts of some ascending ranges that can have visible records.</summary>
    public List<(long First, long End)> Filter(IEnumerable<(long First, long End)> ranges)
    {
        var (first, end, set) = (First, End, hidden);
        var shown = ranges.SelectMany(range => set.Gaps(Math.Max(range.First, first), Math.Min(range.End, end)));
        return [.. OffsetRanges.Except(shown, partition.Freed.Ranges)];
    }

    /// <summary>The first or last offsets of a range that are not hidden, up to a count.</summary>
    /// <returns>Those of them that can have visible records, and where the rest of the range begins or ends.</returns>
    public (List<(long First, long End)> Ranges, long Bound) Select(long first, long end, long count, bool isReverse)
    {
        var (selected, rest) = (new List<(long First, long End)>(), isReverse ? first : end);
        first = Math.Max(first, First);
        foreach (var gap in isReverse ? hidden.GapsBackwards(first, end) : hidden.Gaps(first, end))
        {
            var length = Math.Min(count, gap.End - gap.First);
            selected.Add(isReverse ? (gap.End - length, gap.End) : (gap.First, gap.First + length));
            count -= length;
            if (count == 0 || selected.Count == SelectedRangesMax)
            {
                rest = isReverse ? selected[^1].First : selected[^1].End;
                break;
            }
        }

        return (Filter(selected.Order()), rest);
    }

    /// <summary>The offset after the first so many visible records.</summary>
    private long Skip(long count)
    {
        if (count == 0)
        {
            return First;
        }

        foreach (var (first, end) in hidden.Gaps(First, End))
        {
            var here = partition.Records.Count(first, end);
            if (here >= count)
            {
                return partition.Records.Skip(first, end, count);
            }

            count -= here;
        }

        return End;
    }
}
