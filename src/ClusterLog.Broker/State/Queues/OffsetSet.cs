namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Offsets, a bit for each, in chunks: a chunk that is full costs no bits, and an empty one is not there. Equal sets have equal
/// chunks. Owned by the shard of its group; a copy by whoever has asked for it.
/// </summary>
internal sealed class OffsetSet
{
    // Ascending; none is empty.
    private readonly List<OffsetChunk> _chunks = [];

    /// <summary>How many offsets there are.</summary>
    public long Count { get; private set; }

    /// <summary>The bytes of its bits.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The lowest one; null for none.</summary>
    public long? First => FirstFrom(0);

    /// <summary>All of them as ranges with gaps between them, ascending.</summary>
    public IEnumerable<(long First, long End)> Ranges => RangesIn(0, long.MaxValue);

    /// <summary>What it is made of, ascending.</summary>
    public IReadOnlyList<OffsetChunk> Chunks => _chunks;

    /// <summary>Whether an offset is in it.</summary>
    public bool Contains(long offset) => CountIn(offset, offset + 1) > 0;

    /// <summary>Adds a range. What is there already stays.</summary>
    public void Add(long first, long end)
    {
        while (first < end)
        {
            var (number, position) = Math.DivRem(first, OffsetChunk.Size);
            var at = IndexOf(number);
            if (at == _chunks.Count || _chunks[at].Number != number)
            {
                _chunks.Insert(at, new OffsetChunk(number, new ulong[OffsetChunk.Words]));
                Tally(_chunks[at], 1);
            }

            var count = Math.Min(end - first, OffsetChunk.Size - position);
            Set(_chunks[at], (int)position, (int)(position + count), isIn: true);
            first += count;
        }
    }

    /// <summary>Adds all of another set.</summary>
    public void Add(OffsetSet other)
    {
        foreach (var chunk in other._chunks)
        {
            var at = IndexOf(chunk.Number);
            if (at == _chunks.Count || _chunks[at].Number != chunk.Number)
            {
                _chunks.Insert(at, new OffsetChunk(chunk.Number, chunk.Bits));
            }
            else
            {
                Tally(_chunks[at], -1);
                _chunks[at].Add(chunk);
            }

            Tally(_chunks[at], 1);
        }
    }

    /// <summary>Adds a chunk behind all that there are.</summary>
    public void Append(OffsetChunk chunk)
    {
        _chunks.Add(chunk);
        Tally(chunk, 1);
    }

    /// <summary>Removes those of a range.</summary>
    public void Remove(long first, long end)
    {
        var start = IndexOf(first / OffsetChunk.Size);
        var next = start;
        for (; next < _chunks.Count && _chunks[next].Start < end; next++)
        {
            var chunk = _chunks[next];
            Set(chunk, PositionIn(chunk, first), PositionIn(chunk, end), isIn: false);
        }

        // Only the outermost ones may have kept any.
        start += start < next && _chunks[start].Count > 0 ? 1 : 0;
        next -= start < next && _chunks[next - 1].Count > 0 ? 1 : 0;
        for (var at = start; at < next; at++)
        {
            Tally(_chunks[at], -1);
        }

        _chunks.RemoveRange(start, next - start);
    }

    /// <summary>Removes those that another set lacks.</summary>
    public void IntersectWith(OffsetSet other)
    {
        foreach (var chunk in _chunks)
        {
            var at = other.IndexOf(chunk.Number);
            Tally(chunk, -1);
            if (at < other._chunks.Count && other._chunks[at].Number == chunk.Number)
            {
                chunk.IntersectWith(other._chunks[at]);
            }
            else
            {
                chunk.Set(0, OffsetChunk.Size, isIn: false);
            }

            Tally(chunk, chunk.Count > 0 ? 1 : 0);
        }

        _chunks.RemoveAll(static chunk => chunk.Count == 0);
    }

    /// <summary>How many offsets of a range are in it.</summary>
    public long CountIn(long first, long end)
    {
        var count = 0L;
        for (var at = IndexOf(first / OffsetChunk.Size); at < _chunks.Count && _chunks[at].Start < end; at++)
        {
            count += _chunks[at].CountIn(PositionIn(_chunks[at], first), PositionIn(_chunks[at], end));
        }

        return count;
    }

    /// <summary>The lowest offset from one on that is in it; null for none.</summary>
    public long? FirstFrom(long offset)
    {
        for (var at = IndexOf(offset / OffsetChunk.Size); at < _chunks.Count; at++)
        {
            var position = _chunks[at].Find(PositionIn(_chunks[at], offset), isIn: true);
            if (position < OffsetChunk.Size)
            {
                return _chunks[at].Start + position;
            }
        }

        return null;
    }

    /// <summary>What of a range is in it, as ranges with gaps between them, ascending. The set may change between two of them.</summary>
    public IEnumerable<(long First, long End)> RangesIn(long first, long end)
    {
        while (FirstFrom(first) is { } start && start < end)
        {
            first = EndAt(start, end);
            yield return (start, first);
        }
    }

    /// <summary>A set of its own with the same offsets: for ten million of them at most 1.25 MB are copied.</summary>
    public OffsetSet Copy()
    {
        var copy = new OffsetSet();
        foreach (var chunk in _chunks)
        {
            copy.Append(new OffsetChunk(chunk.Number, chunk.Bits));
        }

        return copy;
    }

    private static int PositionIn(OffsetChunk chunk, long offset) => (int)Math.Clamp(offset - chunk.Start, 0, OffsetChunk.Size);

    private void Set(OffsetChunk chunk, int first, int end, bool isIn)
    {
        Tally(chunk, -1);
        chunk.Set(first, end, isIn);
        Tally(chunk, 1);
    }

    private void Tally(OffsetChunk chunk, int sign)
    {
        Count += sign * chunk.Count;
        SizeBytes += sign * chunk.Bits.Length * sizeof(ulong);
    }

    // Of the first chunk with this number or a higher one.
    private int IndexOf(long number)
    {
        var (low, high) = (0, _chunks.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _chunks[middle].Number < number ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    // Where the range ends that an offset lies in, or a limit before that: it may go on for millions.
    private long EndAt(long offset, long limit)
    {
        for (var at = IndexOf(offset / OffsetChunk.Size); offset < limit && at < _chunks.Count && _chunks[at].Start <= offset; at++)
        {
            var position = _chunks[at].Find(PositionIn(_chunks[at], offset), isIn: false);
            offset = _chunks[at].Start + position;
            if (position < OffsetChunk.Size)
            {
                break;
            }
        }

        return Math.Min(offset, limit);
    }
}
