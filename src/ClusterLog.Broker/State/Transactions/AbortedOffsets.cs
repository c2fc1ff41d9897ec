using System.Collections.Immutable;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>The offsets of a partition's aborted batches and their markers. Immutable, so readers off the shard can keep one. The default is empty.</summary>
internal readonly struct AbortedOffsets(ImmutableSortedSet<(long First, long End)>? ranges)
{
    /// <summary>Ascending and disjoint.</summary>
    public ImmutableSortedSet<(long First, long End)> Ranges => ranges ?? [];

    public bool Contains(long offset) => Overlaps(offset, offset + 1);

    public bool Overlaps(long first, long end) =>
        ranges is not null && ~ranges.IndexOf((end - 1, long.MaxValue)) is > 0 and var next && first < ranges[next - 1].End;

    public long CountIn(long first, long end)
    {
        var count = 0L;
        for (var i = Ranges.Count - 1; i >= 0 && Ranges[i] is var range && range.End > first; i--)
        {
            count += Math.Max(0, Math.Min(end, range.End) - Math.Max(first, range.First));
        }

        return count;
    }

    public AbortedOffsets Add(IEnumerable<(long First, long End)> aborted) => new(Ranges.Union(aborted));

    /// <summary>Without the ranges that lie wholly below an offset.</summary>
    public AbortedOffsets From(long start) => new(Ranges.Except(Ranges.TakeWhile(range => range.End <= start)));

    /// <summary>A batch as consumers get it: markers and aborted batches are empty, like the holes that compaction leaves.</summary>
    public ReadOnlyMemory<byte> Hide(LogEntry entry) =>
        TransactionMarker.Is(entry.Payload.Span) || Contains(entry.BaseOffset) ? TransactionMarker.HoleFor(entry.Payload.Span) : entry.Payload;
}
