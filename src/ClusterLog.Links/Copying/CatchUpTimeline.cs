namespace ClusterLog.Links.Copying;

/// <summary>
/// Remembers which end the source had at which time. Under constant load a mirror never reaches the latest end, but
/// it keeps passing earlier ones. Times are Unix milliseconds. Not thread safe.
/// </summary>
internal sealed class CatchUpTimeline
{
    public const int ObservationsMax = 16;

    // Invariant: the ends ascend, and the mirror has committed none of them.
    private readonly List<(long AtMs, long End)> _ahead = [];

    /// <summary>The mirror has committed everything that the source had at this time; 0 if it never has.</summary>
    public long CaughtUpAtMs { get; private set; }

    /// <summary>When the source was first seen to have more than the mirror has now; null if it was not.</summary>
    public long? BehindSinceMs => _ahead.Count > 0 ? _ahead[0].AtMs : null;

    public int Count => _ahead.Count;

    /// <param name="askedAtMs">A time before the request that returned this end.</param>
    public void Observe(long askedAtMs, long sourceEnd)
    {
        while (_ahead.Count > 0 && _ahead[^1].End >= sourceEnd)
        {
            _ahead.RemoveAt(_ahead.Count - 1);
        }

        _ahead.Add((askedAtMs, sourceEnd));
        if (_ahead.Count > ObservationsMax)
        {
            // Dropping an observation only delays CaughtUpAtMs, and least so where its neighbors are closest.
            _ahead.RemoveAt(Enumerable.Range(1, _ahead.Count - 2).MinBy(i => _ahead[i + 1].AtMs - _ahead[i - 1].AtMs));
        }
    }

    /// <summary>The value of <see cref="CaughtUpAtMs"/> once the mirror has committed up to this offset.</summary>
    public long CaughtUpAt(long end) =>
        CountPassed(end) is > 0 and var passed ? Math.Max(CaughtUpAtMs, _ahead[passed - 1].AtMs) : CaughtUpAtMs;

    /// <summary>Notes the committed end, and the time in the partition's checkpoint.</summary>
    public void Commit(long end, long storedMs)
    {
        CaughtUpAtMs = Math.Max(CaughtUpAt(end), storedMs);
        _ahead.RemoveRange(0, CountPassed(end));
    }

    private int CountPassed(long end)
    {
        var passed = 0;
        while (passed < _ahead.Count && _ahead[passed].End <= end)
        {
            passed++;
        }

        return passed;
    }
}
