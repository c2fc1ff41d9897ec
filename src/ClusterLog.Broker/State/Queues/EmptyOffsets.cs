using System.Runtime.InteropServices;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Counts the offsets of a partition that hold no record for a reader: transaction markers, aborted records, and the
/// empty batches that a restore puts in their place. A count takes O(log n). Owned by the group's shard.
/// <code>[gap, length, records ...]     records: the offsets within the range that are not empty</code>
/// </summary>
/// <remarks>
/// At <paramref name="rangesMax"/>, neighbours in the older half are merged into ranges that only know how many of
/// their offsets are empty. A count that starts or ends inside such a range is interpolated; all others stay exact.
/// </remarks>
/// <param name="rangesMax">At least 8.</param>
internal sealed class EmptyOffsets(int rangesMax = EmptyOffsets.RangesMax)
{
    /// <summary>768 KiB of memory. Never change it: replicas must merge at the same entry.</summary>
    public const int RangesMax = 1 << 15;

    // Ascending and disjoint.
    private readonly List<Range> _ranges = [];

    // The empty offsets ever added, including those that were trimmed since.
    private long _total;

    public int RangeCount => _ranges.Count;

    /// <summary>Changes whenever a count below the last range may have changed. Not replicated.</summary>
    public long Revision { get; private set; }

    /// <summary>Reads ranges that end at or before an offset. The reader fails if they do not.</summary>
    public static EmptyOffsets Read(ref WireReader reader, long highWatermark)
    {
        var (read, start) = (new EmptyOffsets(), 0L);
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 3)
        {
            var (gap, length, records) = left > 2
                ? (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64())
                : default;
            if (gap < 0 || records < 0 || length <= records
                || gap > highWatermark - start || length > highWatermark - start - gap)
            {
                reader.Fail(
                    $"ranges of empty offsets up to offset {highWatermark}",
                    $"a gap of {gap} after {start}, then {length} offsets with {records} records");
                break;
            }

            read._ranges.Add(new Range(start + gap, start + gap + length, read._total));
            read._total += length - records;
            start += gap + length;
        }

        return read;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(3 * _ranges.Count);
        var start = 0L;
        for (var i = 0; i < _ranges.Count; i++)
        {
            var range = _ranges[i];
            writer.Write(range.First - start);
            writer.Write(range.Length);
            writer.Write(range.Length - CountOf(i));
            start = range.End;
        }
    }

    /// <summary>
    /// The empty offsets from <paramref name="first"/> up to, but not including, <paramref name="end"/>.
    /// </summary>
    public long CountIn(long first, long end) => first < end ? CountBelow(end) - CountBelow(first) : 0;

    /// <summary>
    /// A running total of the empty offsets below an offset. Only differences between totals have a meaning.
    /// </summary>
    public long CountBelow(long offset)
    {
        var index = IndexOf(offset);
        if (index == _ranges.Count || offset <= _ranges[index].First)
        {
            return BeforeOf(index);
        }

        var range = _ranges[index];
        return range.Before + (long)((Int128)CountOf(index) * (offset - range.First) / range.Length);
    }

    /// <summary>The start of the offsets directly before one that are certainly all empty; else that offset.</summary>
    public long SkipBackwards(long offset) =>
        IndexOf(offset - 1) is var i && i < _ranges.Count && _ranges[i].End == offset && CountOf(i) == _ranges[i].Length
            ? _ranges[i].First
            : offset;

    /// <summary>Adds a range, <paramref name="count"/> of whose offsets are empty, after all others.</summary>
    public void Append(long first, long end, long count)
    {
        Join(first, end, count);
        if (_ranges.Count >= rangesMax)
        {
            MergeOldRanges();
        }
    }

    /// <summary>Adds ranges at any position.</summary>
    /// <param name="added">Ascending. None of their offsets was added before.</param>
    public void Add(IReadOnlyList<(long First, long End)> added)
    {
        if (added.Count == 0)
        {
            return;
        }

        var later = RemoveFrom(IndexOf(added[0].First));
        var all = later.Concat(added.Select(static range => (range.First, range.End, range.End - range.First)));
        foreach (var (first, end, count) in all.Order())
        {
            Append(first, end, count);
        }
    }

    /// <summary>Forgets the ranges that lie wholly below an offset.</summary>
    public void TrimTo(long start)
    {
        if (IndexOf(start) is > 0 and var count)
        {
            _ranges.RemoveRange(0, count);
            Revision++;
        }
    }

    /// <summary>
    /// Merges the closer half of the older neighbours, which keeps the merged ranges about equally long.
    /// </summary>
    private void MergeOldRanges()
    {
        var ranges = RemoveFrom(0);
        var older = ranges.Length / 2;
        var spans = Enumerable.Range(0, older - 1).Select(i => ranges[i + 1].End - ranges[i].First);
        var median = spans.Order().ElementAt(older / 2);
        for (var i = 0; i < ranges.Length; i++)
        {
            var (first, end, count) = ranges[i];
            if (i + 1 < older && ranges[i + 1].End - first <= median)
            {
                i++;
                (end, count) = (ranges[i].End, count + ranges[i].Count);
            }

            Join(first, end, count);
        }
    }

    private void Join(long first, long end, long count)
    {
        // Only a merged range can overlap a new one, which then lay between its parts.
        if (_ranges is [.., var last] && (first < last.End || (first == last.End && AreBothFull(last))))
        {
            _ranges[^1] = last with { End = Math.Max(end, last.End) };
        }
        else
        {
            _ranges.Add(new Range(first, end, _total));
        }

        _total += count;

        bool AreBothFull(Range last) => count == end - first && _total - last.Before == last.Length;
    }

    private (long First, long End, long Count)[] RemoveFrom(int index)
    {
        var removed = new (long First, long End, long Count)[_ranges.Count - index];
        for (var i = 0; i < removed.Length; i++)
        {
            removed[i] = (_ranges[index + i].First, _ranges[index + i].End, CountOf(index + i));
        }

        _total = BeforeOf(index);
        _ranges.RemoveRange(index, removed.Length);
        Revision++;
        return removed;
    }

    private long CountOf(int index) => BeforeOf(index + 1) - BeforeOf(index);

    private long BeforeOf(int index) => index < _ranges.Count ? _ranges[index].Before : _total;

    /// <summary>The position of the first range that ends after an offset.</summary>
    private int IndexOf(long offset)
    {
        var found = CollectionsMarshal.AsSpan(_ranges).BinarySearch(new EndOfRange(offset));
        return found < 0 ? ~found : found + 1;
    }

    /// <param name="Before">The value of <see cref="_total"/> before this range.</param>
    private readonly record struct Range(long First, long End, long Before)
    {
        public long Length => End - First;
    }

    private readonly record struct EndOfRange(long Offset) : IComparable<Range>
    {
        public int CompareTo(Range other) => Offset.CompareTo(other.End);
    }
}
