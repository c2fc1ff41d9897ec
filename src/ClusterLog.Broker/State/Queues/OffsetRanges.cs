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

    /// <summary>What is in both.</summary>
    public static IEnumerable<(long First, long End)> Intersect(
        IEnumerable<(long First, long End)> ranges, IEnumerable<(long First, long End)> others) =>
        Except(ranges, Except([(0, long.MaxValue)], others));
}
