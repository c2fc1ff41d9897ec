namespace ClusterLog.Broker.State.Queues;

/// <summary>Sets of offsets as ascending ranges, gone through no further than somebody asks. Pure.</summary>
internal static class OffsetRanges
{
    /// <summary>What is in some ranges, and not in others.</summary>
    /// <param name="ranges">None overlap.</param>
    /// <param name="others">By their first offsets; none is empty, but they may overlap.</param>
    public static IEnumerable<(long First, long End)> Except(
        IEnumerable<(long First, long End)> ranges, IEnumerable<(long First, long End)> others)
    {
        using var other = others.GetEnumerator();
        var hasOther = other.MoveNext();
        var next = 0L;
        foreach (var (first, end) in ranges)
        {
            next = Math.Max(next, first);
            for (; hasOther && other.Current.First < end; hasOther = other.MoveNext())
            {
                if (next < other.Current.First)
                {
                    yield return (next, other.Current.First);
                }

                next = Math.Max(next, other.Current.End);
            }

            if (next < end)
            {
                yield return (next, end);
            }
        }
    }

    /// <summary>The fewest ranges that hold some ascending offsets.</summary>
    public static List<(long First, long End)> Of(IEnumerable<long> offsets)
    {
        var ranges = new List<(long First, long End)>();
        foreach (var offset in offsets)
        {
            Append(ranges, offset, offset + 1);
        }

        return ranges;
    }

    /// <summary>Adds a range that ends after all others, and joins it with the last one if they touch.</summary>
    public static void Append(List<(long First, long End)> ranges, long first, long end)
    {
        if (ranges is [.., var last] && first <= last.End)
        {
            ranges[^1] = (last.First, end);
        }
        else
        {
            ranges.Add((first, end));
        }
    }

    /// <summary>What is in both.</summary>
    public static IEnumerable<(long First, long End)> Intersect(
        IEnumerable<(long First, long End)> ranges, IEnumerable<(long First, long End)> others) =>
        Except(ranges, Except([(0, long.MaxValue)], others));
}
