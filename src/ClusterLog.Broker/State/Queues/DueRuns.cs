namespace ClusterLog.Broker.State.Queues;

/// <summary>The leased, or the waiting runs of a <see cref="RunSet"/>, by when they are due, and by which of them come first then.</summary>
internal sealed class DueRuns
{
    private const int CountedRunsMax = 4_096;

    public static readonly Comparer<QueueRun> ByTime =
        Comparer<QueueRun>.Create((a, b) => a.At != b.At ? a.At.CompareTo(b.At) : a.First.CompareTo(b.First));

    private readonly SortedSet<QueueRun> _all = new(ByTime);

    // Those of a rank above 0 once more. Most queues have none.
    private readonly SortedList<int, SortedSet<QueueRun>> _byRank = [];

    /// <summary>The soonest time at which any are due, in Unix milliseconds; <see cref="long.MaxValue"/> for none.</summary>
    public long Soonest => _all.Min?.At ?? long.MaxValue;

    /// <summary>The latest one; 0 for none.</summary>
    public long Latest => _all.Max?.At ?? 0;

    /// <summary>All, by when they are due.</summary>
    public IEnumerable<QueueRun> InOrder => _all;

    /// <summary>
    /// Of those that are due at a time, the highest <see cref="QueueRun.Rank"/>; of these the one that has been due for longest, the lowest
    /// offset first. Null where none is due that has at least this rank.
    /// </summary>
    public QueueRun? First(long now, int rankMin)
    {
        for (var i = _byRank.Count - 1; i >= 0 && _byRank.GetKeyAtIndex(i) >= rankMin; i--)
        {
            if (FirstOf(_byRank.GetValueAtIndex(i), now) is { } urgent)
            {
                return urgent;
            }
        }

        return rankMin == 0 ? FirstOf(_all, now) : null;
    }

    /// <summary>How many records are due; too few if they are in thousands of runs, to keep this fast.</summary>
    public long CountDue(long now) =>
        _all.Take(CountedRunsMax).TakeWhile(run => run.At <= now).Sum(static run => run.Count);

    public void Add(QueueRun run)
    {
        _all.Add(run);
        if (run.Rank > 0)
        {
            if (!_byRank.TryGetValue(run.Rank, out var runs))
            {
                _byRank.Add(run.Rank, runs = new SortedSet<QueueRun>(ByTime));
            }

            runs.Add(run);
        }
    }

    public void Remove(QueueRun run)
    {
        _all.Remove(run);
        if (run.Rank > 0)
        {
            _byRank[run.Rank].Remove(run);
        }
    }

    private static QueueRun? FirstOf(SortedSet<QueueRun> runs, long now) => runs.Min is { } first && first.At <= now ? first : null;
}
