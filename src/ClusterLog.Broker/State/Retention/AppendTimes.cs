namespace ClusterLog.Broker.State.Retention;

/// <summary>When a partition's records were appended at the latest, by its leaders' clocks. Replicated; owned by the group's shard.</summary>
/// <param name="trackedFrom">See <see cref="TrackedFrom"/>.</param>
internal sealed class AppendTimes(long trackedFrom)
{
    /// <summary>Maximum number of marks; beyond it two neighbours merge. Never change it: replicas must merge alike.</summary>
    public const int MarksMax = 256;

    private readonly List<(long End, long At)> _marks = [];

    /// <summary>Records below this offset were stored before tracking began, and may be much older than their mark.</summary>
    public long TrackedFrom => trackedFrom;

    /// <summary>Ordered by offset: all records below <c>End</c> were appended by <c>At</c>, in Unix milliseconds.</summary>
    public IReadOnlyList<(long End, long At)> Marks => _marks;

    public void Add(long end, long at)
    {
        _marks.Add((end, at));
        if (_marks.Count > MarksMax)
        {
            // Its records fall to the next mark. Take the one where that changes their age by the smallest fraction.
            _marks.RemoveAt(Enumerable.Range(1, _marks.Count - 2)
                .MinBy(i => Math.Abs(_marks[i + 1].At - _marks[i - 1].At) / (1.0 + Math.Abs(at - _marks[i - 1].At))));
        }
    }

    /// <summary>Adds a mark, or replaces the last one if that is of the same second.</summary>
    public void AddOrExtend(long end, long at)
    {
        if (_marks is [.., var last] && last.At / 1000 == at / 1000)
        {
            _marks[^1] = (end, Math.Max(last.At, at));
        }
        else
        {
            Add(end, at);
        }
    }

    /// <summary>
    /// For a promoted mirror, whose source kept records that are older than the cutoff. Each stays for as long again
    /// as it is overdue, and at most as long as a new record.
    /// </summary>
    public void DeferExpired(long cutoff, long now)
    {
        for (var i = 0; i < _marks.Count; i++)
        {
            if (_marks[i] is var (end, at) && at < cutoff)
            {
                _marks[i] = (end, Math.Min(now, cutoff + (cutoff - at)));
            }
        }
    }

    /// <summary>Drops the marks of deleted records.</summary>
    public void TrimTo(long start) => _marks.RemoveRange(0, IndexOf(start));

    /// <summary>When a record was appended; null if no mark covers it. Marks after <paramref name="now"/> are a wrong clock's, and ignored.</summary>
    public long? TimeAt(long offset, long now)
    {
        for (var i = IndexOf(offset); i < _marks.Count; i++)
        {
            if (_marks[i].At <= now)
            {
                return _marks[i].At;
            }
        }

        return null;
    }

    /// <summary>The first offset from <paramref name="offset"/> on that is not known to be older than <paramref name="cutoff"/>.</summary>
    public long SkipOlder(long offset, long cutoff, long now)
    {
        for (var i = IndexOf(offset); i < _marks.Count && (_marks[i].At < cutoff || _marks[i].At > now); i++)
        {
            offset = _marks[i].At < cutoff ? _marks[i].End : offset;
        }

        return offset;
    }

    // The first mark that covers the offset. No time is negative, so the search never finds an equal mark.
    private int IndexOf(long offset) => ~_marks.BinarySearch((offset + 1, -1));
}
