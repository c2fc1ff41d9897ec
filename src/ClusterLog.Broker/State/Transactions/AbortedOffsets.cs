using System.Collections.Immutable;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>
/// The offsets of a partition's aborted batches and their markers, as ascending and disjoint ranges. Immutable, so
/// readers off the shard can keep one. The default is empty.
/// <code>[gap, count ...]</code>
/// </summary>
internal readonly struct AbortedOffsets
{
    // One reference, because every read of a partition carries a copy of this struct.
    private readonly Content? _content;

    private AbortedOffsets(ImmutableList<AbortedBlock> blocks, int rangeCount) => _content = new(blocks, rangeCount);

    public int RangeCount => _content?.RangeCount ?? 0;

    public IEnumerable<(long First, long End)> Ranges => Blocks.SelectMany(static block => block.Decode());

    private ImmutableList<AbortedBlock> Blocks => _content?.Blocks ?? [];

    /// <summary>Reads ranges that end at or before an offset. The reader fails if they do not.</summary>
    public static AbortedOffsets Read(ref WireReader reader, long end)
    {
        var read = ImmutableList.CreateBuilder<AbortedBlock>();
        var ranges = new (long First, long End)[AbortedBlock.RangesMax];
        var (numbers, start, filled) = (reader.ReadArrayHeader(), 0L, 0);
        for (var left = numbers; left > 0 && reader.Ok; left -= 2)
        {
            var (gap, count) = (reader.ReadInt64(), left > 1 ? reader.ReadInt64() : 0);
            if (reader.Ok && (gap < 0 || count < 1 || gap > end - start || count > end - start - gap))
            {
                reader.Fail($"pairs of a gap and a count, up to offset {end}", $"{gap} and {count} after {start}");
            }

            ranges[filled++] = (start + gap, start + gap + count);
            start += gap + count;
            if (filled == ranges.Length || left == 2)
            {
                read.Add(new(ranges.AsSpan(0, filled)));
                filled = 0;
            }
        }

        return reader.Ok ? new(read.ToImmutable(), numbers / 2) : default;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(2 * RangeCount);
        var previousEnd = 0L;
        foreach (var block in Blocks)
        {
            block.Write(ref writer, previousEnd);
            previousEnd = block.End;
        }
    }

    public bool Contains(long offset) => Overlaps(offset, offset + 1);

    public bool Overlaps(long first, long end) =>
        _content is not null && IndexOf(first) is var index && index < Blocks.Count
        && Blocks[index].Overlaps(first, end);

    public long CountIn(long first, long end)
    {
        var count = 0L;
        for (var i = IndexOf(first); i < Blocks.Count && Blocks[i] is var block && block.First < end; i++)
        {
            count += block.CountIn(first, end);
        }

        return count;
    }

    /// <param name="aborted">Ascending, and disjoint from those already here.</param>
    public AbortedOffsets Add(IReadOnlyList<(long First, long End)> aborted)
    {
        if (aborted.Count == 0)
        {
            return this;
        }

        // The last block is always rebuilt, so that it fills up.
        var from = Math.Max(0, Math.Min(IndexOf(aborted[0].First), Blocks.Count - 1));
        var replaced = Blocks.GetRange(from, Blocks.Count - from);
        var rebuilt = Pack(replaced.SelectMany(static block => block.Decode()).Concat(aborted).Order());
        return new(Blocks.RemoveRange(from, replaced.Count).AddRange(rebuilt), RangeCount + aborted.Count);
    }

    /// <summary>Without the ranges that lie wholly below an offset.</summary>
    public AbortedOffsets From(long start)
    {
        var index = IndexOf(start);
        if (index == Blocks.Count)
        {
            return default;
        }

        var kept = Array.FindAll(Blocks[index].Decode(), range => range.End > start);
        var removed = Blocks.Take(index + 1).Sum(static block => block.RangeCount) - kept.Length;
        return removed == 0 ? this : new(Blocks.RemoveRange(0, index).SetItem(0, new(kept)), RangeCount - removed);
    }

    /// <summary>A batch as consumers get it: markers and aborted batches are empty, like the holes that compaction leaves.</summary>
    public ReadOnlyMemory<byte> Hide(LogEntry entry) =>
        TransactionMarker.Is(entry.Payload.Span) || Contains(entry.BaseOffset) ? TransactionMarker.HoleFor(entry.Payload.Span) : entry.Payload;

    private static IEnumerable<AbortedBlock> Pack(IEnumerable<(long First, long End)> ranges) =>
        ranges.Chunk(AbortedBlock.RangesMax).Select(static chunk => new AbortedBlock(chunk));

    /// <summary>The position of the first block that ends after an offset.</summary>
    private int IndexOf(long offset)
    {
        var (low, high) = (0, Blocks.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Blocks[middle].End > offset ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private sealed record Content(ImmutableList<AbortedBlock> Blocks, int RangeCount);
}
