namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// The records behind a partition's start that are deleted since they expired or all subscriptions were done with them. They are nobody's
/// work ever again, whether a replica still has their bytes or not. Replicated. Immutable: any thread may read it.
/// </summary>
internal sealed class FreedOffsets
{
    /// <summary>
    /// The most ranges; then they only grow, and what touches none of them stays. Never change it: what logs come to depends on it.
    /// </summary>
    public const int RangesMax = 1 << 16;

    private readonly List<(long First, long End)> _ranges = [];

    // For each range, and for the end: how many offsets those before it have.
    private readonly List<long> _before = [0];

    /// <param name="ranges">Ascending; none is empty, and none overlap.</param>
    public FreedOffsets(IEnumerable<(long First, long End)> ranges)
    {
        foreach (var (first, end) in ranges)
        {
            if (IsEmpty || first > End)
            {
                _ranges.Add((first, end));
                _before.Add(_before[^1]);
            }

            _ranges[^1] = (_ranges[^1].First, end);
            _before[^1] += end - first;
            End = end;
        }
    }

    /// <summary>Nothing is freed.</summary>
    public static FreedOffsets None { get; } = new([]);

    /// <summary>All of them, ascending, with gaps between them.</summary>
    public IReadOnlyList<(long First, long End)> Ranges => _ranges;

    /// <summary>One past the last one; 0 for none.</summary>
    public long End { get; }

    /// <summary>Whether there are none.</summary>
    public bool IsEmpty => End == 0;

    /// <summary>Whether a record is freed.</summary>
    public bool Contains(long offset) => Pass(offset) > offset;

    /// <summary>The first offset from one on that is not freed.</summary>
    public long Pass(long offset) => HasFrom(offset) && _ranges[IndexOf(offset)] is var range && range.First <= offset ? range.End : offset;

    /// <summary>The same behind so many records that are not.</summary>
    public long Pass(long offset, long count) =>
        Pass(!HasFrom(offset) || count == 0 ? offset + count : KeptFrom(offset, count).Last().End);

    /// <summary>The first offset from one on that is freed; <see cref="long.MaxValue"/> for none.</summary>
    public long FirstFrom(long offset) => HasFrom(offset) ? Math.Max(offset, _ranges[IndexOf(offset)].First) : long.MaxValue;

    /// <summary>How many records of a range are not freed; 0 where it ends before it begins.</summary>
    public long CountKept(long first, long end) =>
        end <= first ? 0 : end - first - (first < End ? CountBelow(end) - CountBelow(first) : 0);

    /// <summary>So many records from an offset on that are not freed, as ranges.</summary>
    public IEnumerable<(long First, long End)> KeptFrom(long offset, long count)
    {
        while (count > 0)
        {
            var first = Pass(offset);
            offset = Math.Min(first + count, FirstFrom(first));
            count -= offset - first;
            yield return (first, offset);
        }
    }

    /// <summary>What of a range is not freed, as ranges, the last one first.</summary>
    public IEnumerable<(long First, long End)> KeptBackwards(long first, long end)
    {
        for (var i = _ranges.Count - 1; first < end; i--)
        {
            var from = i < 0 ? first : Math.Max(first, _ranges[i].End);
            if (from < end)
            {
                yield return (from, end);
            }

            end = i < 0 ? first : Math.Min(end, _ranges[i].First);
        }
    }

    /// <summary>What of some ascending ranges is not freed yet, as far as there is room for it.</summary>
    public IEnumerable<(long First, long End)> Admit(IEnumerable<(long First, long End)> ranges)
    {
        var room = RangesMax - _ranges.Count;
        foreach (var range in OffsetRanges.Except(ranges, _ranges))
        {
            if (Contains(range.First - 1) || Contains(range.End) || room-- > 0)
            {
                yield return range;
            }
        }
    }

    /// <summary>These, and what <see cref="Admit"/> leaves of others.</summary>
    public FreedOffsets With(IEnumerable<(long First, long End)> ranges) => new(_ranges.Concat(Admit(ranges)).Order());

    /// <summary>Those from an offset on.</summary>
    public FreedOffsets From(long start) => FirstFrom(0) < start ? new(OffsetRanges.Except(_ranges, [(0, start)])) : this;

    private bool HasFrom(long offset) => offset < End && !IsEmpty;

    private long CountBelow(long offset) =>
        HasFrom(offset) && IndexOf(offset) is var at ? _before[at] + Math.Max(0, offset - _ranges[at].First) : _before[^1];

    // Of the first range that ends behind an offset.
    private int IndexOf(long offset)
    {
        var (low, high) = (0, _ranges.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _ranges[middle].End <= offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
