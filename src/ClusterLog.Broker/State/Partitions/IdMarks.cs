using System.Runtime.InteropServices;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>The ids from an offset on have at least this time.</summary>
[WireRecord]
internal readonly partial record struct IdMark([WireField(Min = 0)] long Offset, [WireField(Min = 1)] long Time);

/// <summary>
/// What is known of an id's time without I/O. It is the maximum of <paramref name="Low"/> and the timestamps of the
/// batches from <paramref name="From"/> up to the record's. Both bounds are 0 if that part of the log is gone.
/// </summary>
internal readonly record struct IdBounds(long From, long Low, long High)
{
    public bool IsExact => Low == High;
}

/// <summary>
/// Samples of a partition's highest timestamp so far, from which the log gives the time of any record id. The log is
/// kept from the first mark on, so a trim changes no id. Owned by the group's shard.
/// </summary>
/// <remarks>Invariant: next.Time = max(mark.Time, the timestamps of the batches between the two marks).</remarks>
internal sealed class IdMarks(IEnumerable<IdMark> marks, long newest)
{
    /// <summary>Never change these three: replicas must keep the same marks.</summary>
    public const int MarksMax = 256;
    private const long SpacingBytes = 256 << 10;
    private const long SpacingMs = 60_000;

    private const int RecentMax = 2048;

    private readonly List<IdMark> _marks = [.. marks];

    // Every offset at which the time has risen lately. Not replicated: it only saves searches of the log.
    private readonly List<IdMark> _recent = [];

    /// <summary>Never empty. The first is at or below the start offset. Replicated.</summary>
    public IReadOnlyList<IdMark> All => _marks;

    /// <summary>The time of the last offset's id. Replicated.</summary>
    public long Newest { get; private set; } = newest;

    /// <summary>The offset from which the log must be kept.</summary>
    public long From => _marks[0].Offset;

    /// <summary>Takes a committed batch.</summary>
    /// <param name="sizeBytes">The partition's size before and after it.</param>
    /// <param name="keepsRecent">Whether to spend memory on fast lookups of the latest ids.</param>
    public void Append(LogEntry batch, (long Before, long After) sizeBytes, bool keepsRecent)
    {
        var (last, time) = (_marks[^1], Math.Max(Newest, batch.MaxTimestamp));
        var isDue = sizeBytes.Before / SpacingBytes != sizeBytes.After / SpacingBytes || time - last.Time >= SpacingMs;
        if (isDue)
        {
            Add(new(batch.NextOffset, time));
        }

        if (!keepsRecent)
        {
            _recent.Clear();
        }
        else if (time > Newest || _recent.Count == 0)
        {
            _recent.RemoveRange(0, _recent.Count == RecentMax ? RecentMax / 2 : 0);
            _recent.Add(new(batch.BaseOffset, time));
        }

        Newest = time;
    }

    public void TrimTo(long start, long highWatermark)
    {
        if (start == highWatermark)
        {
            _marks.Clear();
            _marks.Add(new(start, Newest));
        }

        _marks.RemoveRange(0, Math.Max(0, CountUpTo(_marks, start) - 1));
    }

    /// <summary>Adopts the time that another cluster's id has at an offset. The log is trimmed there next.</summary>
    public void Raise(IdMark floor)
    {
        if (CountUpTo(_marks, floor.Offset) is > 0 and var count)
        {
            _marks.RemoveRange(0, count - 1);
            _marks[0] = _marks[0] with { Offset = floor.Offset };
        }

        foreach (ref var mark in CollectionsMarshal.AsSpan(_marks))
        {
            mark = mark with { Time = Math.Max(mark.Time, floor.Time) };
        }

        Newest = Math.Max(Newest, floor.Time);
        _recent.Clear();
    }

    public IdBounds BoundsAt(long offset, long highWatermark)
    {
        if (offset >= highWatermark - 1)
        {
            return new(offset, Newest, Newest);
        }

        if (CountUpTo(_recent, offset) is > 0 and var steps)
        {
            return new(offset, _recent[steps - 1].Time, _recent[steps - 1].Time);
        }

        var count = CountUpTo(_marks, offset);
        var high = count < _marks.Count ? _marks[count].Time : Newest;
        return count == 0 ? default : new(_marks[count - 1].Offset, _marks[count - 1].Time, high);
    }

    /// <summary>The first offset whose id has at least this time, or else the offset to search the log from.</summary>
    public (long Offset, bool IsExact) Locate(long time, long highWatermark)
    {
        if (time > Newest)
        {
            return (highWatermark, true);
        }

        if (CountBefore(_recent, time) is > 0 and var steps)
        {
            return (_recent[steps].Offset, true);
        }

        return CountBefore(_marks, time) is > 0 and var count ? (_marks[count - 1].Offset, false) : (From, true);
    }

    private static int CountUpTo(List<IdMark> marks, long offset) =>
        ~CollectionsMarshal.AsSpan(marks).BinarySearch(new AfterOffset(offset));

    private static int CountBefore(List<IdMark> marks, long time) =>
        ~CollectionsMarshal.AsSpan(marks).BinarySearch(new BeforeTime(time));

    /// <summary>At the limit, drops the mark whose neighbours are closest, which keeps the spacing even.</summary>
    private void Add(IdMark mark)
    {
        _marks.Add(mark);
        if (_marks.Count > MarksMax)
        {
            var inner = Enumerable.Range(1, _marks.Count - 2);
            _marks.RemoveAt(inner.MinBy(i => _marks[i + 1].Offset - _marks[i - 1].Offset));
        }
    }

    private readonly record struct AfterOffset(long Offset) : IComparable<IdMark>
    {
        public int CompareTo(IdMark other) => Offset >= other.Offset ? 1 : -1;
    }

    private readonly record struct BeforeTime(long Time) : IComparable<IdMark>
    {
        public int CompareTo(IdMark other) => Time > other.Time ? 1 : -1;
    }
}
