using System.Runtime.InteropServices;

namespace ClusterLog.Broker.State.Queues;

/// <summary>The offsets that reads by record id skip. Replicated. Owned by the group's shard.</summary>
internal sealed class HiddenOffsets
{
    /// <summary>4 MB of memory, and about 1 MB in a checkpoint. Never change it: replicas must refuse alike.</summary>
    public const int RangesMax = 250_000;

    private readonly List<(long First, long End)> _ranges = [];

    /// <summary>Ascending, with gaps between them.</summary>
    public IReadOnlyList<(long First, long End)> Ranges => _ranges;

    /// <summary>The number of offsets in all ranges.</summary>
    public long Count { get; private set; }

    public bool Contains(long offset) => IndexOf(offset) is var i && i < _ranges.Count && _ranges[i].First <= offset;

    /// <summary>Adds all ranges, or none if that could exceed <see cref="RangesMax"/>.</summary>
    public bool TryAdd(IReadOnlyList<(long First, long End)> ranges)
    {
        var separate = ranges.Count(range =>
            IndexOf(range.First - 1) is var i && (i == _ranges.Count || _ranges[i].First > range.End));
        if (_ranges.Count + separate > RangesMax)
        {
            return false;
        }

        foreach (var (first, end) in ranges)
        {
            Add(first, end);
        }

        return true;
    }

    /// <summary>Forgets the offsets below one.</summary>
    public void TrimTo(long start)
    {
        Remove(0, IndexOf(start));
        if (_ranges is [var (first, end), ..] && first < start)
        {
            (_ranges[0], Count) = ((start, end), Count - (start - first));
        }
    }

    /// <summary>The parts of a range that are not hidden, in ascending order.</summary>
    public IEnumerable<(long First, long End)> Gaps(long first, long end)
    {
        for (var i = IndexOf(first); first < end; i++)
        {
            var (gapEnd, next) = i < _ranges.Count ? _ranges[i] : (end, end);
            if (first < gapEnd)
            {
                yield return (first, Math.Min(gapEnd, end));
            }

            first = next;
        }
    }

    /// <summary>The same in descending order.</summary>
    public IEnumerable<(long First, long End)> GapsBackwards(long first, long end)
    {
        for (var i = Math.Min(IndexOf(end), _ranges.Count - 1); first < end; i--)
        {
            var (next, gapFirst) = i >= 0 ? _ranges[i] : (first, first);
            if (gapFirst < end)
            {
                yield return (Math.Max(gapFirst, first), end);
            }

            end = Math.Min(end, next);
        }
    }

    private void Add(long first, long end)
    {
        var (from, to) = (IndexOf(first - 1), IndexOf(end));
        to += to < _ranges.Count && _ranges[to].First <= end ? 1 : 0;
        if (from == to)
        {
            _ranges.Insert(from, (first, end));
        }
        else
        {
            (first, end) = (Math.Min(first, _ranges[from].First), Math.Max(end, _ranges[to - 1].End));
            Remove(from + 1, to - from - 1);
            Count -= _ranges[from].End - _ranges[from].First;
            _ranges[from] = (first, end);
        }

        Count += end - first;
    }

    private void Remove(int index, int count)
    {
        foreach (var (first, end) in CollectionsMarshal.AsSpan(_ranges).Slice(index, count))
        {
            Count -= end - first;
        }

        _ranges.RemoveRange(index, count);
    }

    /// <summary>The position of the first range that ends after an offset.</summary>
    private int IndexOf(long offset)
    {
        var found = CollectionsMarshal.AsSpan(_ranges).BinarySearch(new EndOfRange(offset));
        return found < 0 ? ~found : found + 1;
    }

    private readonly record struct EndOfRange(long Offset) : IComparable<(long First, long End)>
    {
        public int CompareTo((long First, long End) other) => Offset.CompareTo(other.End);
    }
}
