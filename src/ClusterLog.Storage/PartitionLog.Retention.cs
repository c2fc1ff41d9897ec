using ClusterLog.Raft;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Storage;

/// <content>How much of the log is on disk, and where it would begin if less were kept.</content>
internal sealed partial class PartitionLog
{
    /// <summary>Bytes of the segments. What is in memory and in the WAL only does not count.</summary>
    public long StoredBytes => _progress.Segments.Items.Sum(static segment => segment.Length);

    /// <summary>Bytes of the segments, and of the entries that are only in the WAL. No I/O or allocation.</summary>
    public long DiskBytes
    {
        get
        {
            var segments = _progress.Segments;
            var unwritten = _tail.FirstWhere(segments.LastIndex, static (entry, last) => entry.Index > last);
            var bytes = _tail.BytesFrom(unwritten);
            for (var i = 0; i < segments.Items.Count; i++)
            {
                bytes += segments.Items[i].Length;
            }

            return bytes;
        }
    }

    /// <summary>Below <see cref="FirstOffset"/> if the log was cut in the middle of a segment.</summary>
    public long FirstOffsetOnDisk =>
        _progress.Segments.Items is [var first, ..] ? Math.Min(first.BaseOffset, FirstOffset) : FirstOffset;

    /// <summary>
    /// The part of <see cref="DiskBytes"/> in a range of offsets, estimated within an index step at each end. No I/O.
    /// </summary>
    public long DiskBytesWithin(long first, long end)
    {
        var segments = _progress.Segments;
        var unwritten = _tail.FirstWhere(segments.LastIndex, static (entry, last) => entry.Index > last);
        var from = _tail.FirstWhere(first, static (entry, at) => entry.BaseOffset >= at && entry.NextOffset > at);
        var to = _tail.FirstWhere(end, static (entry, at) => entry.BaseOffset >= at || entry.NextOffset > at);
        var bytes = Math.Max(0, _tail.BytesFrom(Math.Max(from, unwritten)) - _tail.BytesFrom(to));
        for (var i = 0; i < segments.Items.Count && segments.Items[i].BaseOffset < end; i++)
        {
            bytes += segments.Items[i].EstimateBytesWithin(first, end);
        }

        return bytes;
    }

    /// <summary>
    /// About how many bytes the entries behind an index take: all of the log where they are older than it. No I/O; of a
    /// segment each entry is taken for equally large.
    /// </summary>
    public long BytesBehind(LogIndex index)
    {
        if (index >= LastIndex)
        {
            return 0;
        }

        // Segments may hold the beginning of what is in memory too.
        var end = _tail.FirstIndex.Value - 1;
        var bytes = _tail.BytesFrom((int)(Math.Max(index.Value, end) - end));
        var items = _progress.Segments.Items;
        for (var i = items.Count - 1; i >= 0 && items[i].LastIndex > index; i--)
        {
            var (first, last) = (items[i].BaseIndex.Value, items[i].LastIndex.Value);
            var wanted = Math.Max(index.Value + 1, first);
            var until = Math.Min(last, end);
            bytes += until >= wanted ? Share(items[i].Length, until + 1 - wanted, last + 1 - first) : 0;
        }

        return bytes;
    }

    /// <summary>
    /// About how many bytes the entries from the one with an offset on take. No I/O; of a segment each record is taken for equally
    /// large.
    /// </summary>
    public long BytesFrom(long offset)
    {
        // Segments may hold the beginning of what is in memory too.
        var end = _tail.Count > 0 ? _tail[0].BaseOffset : NextOffset;
        var position = _tail.FirstWhere(offset, static (entry, wanted) => entry.NextOffset > wanted);
        var bytes = _tail.BytesFrom(position);
        var items = _progress.Segments.Items;
        for (var i = items.Count - 1; i >= 0 && items[i].NextOffset > offset; i--)
        {
            var records = Math.Min(items[i].NextOffset, end) - Math.Max(items[i].BaseOffset, offset);
            bytes += records > 0 ? Share(items[i].Length, (ulong)records, (ulong)(items[i].NextOffset - items[i].BaseOffset)) : 0;
        }

        return bytes;
    }

    /// <summary>
    /// How many bytes the batches that lie wholly within a range of offsets take at least, with the entries between its records. No I/O:
    /// exact for what is in memory, and short by up to a step of the index at each end that is not.
    /// </summary>
    public long BytesWithin(long first, long end)
    {
        var from = _tail.FirstWhere(first, static (entry, at) => entry.BaseOffset >= at && entry.NextOffset > at);
        var behind = _tail.BytesFrom(_tail.FirstWhere(end, static (entry, at) => entry.BaseOffset >= at || entry.NextOffset > at));
        var inMemory = Math.Max(0, _tail.BytesFrom(from) - behind);
        var items = _progress.Segments.Items;
        if (items.Count == 0 || (_tail.Count > 0 && _tail[0].BaseOffset <= first))
        {
            return inMemory;
        }

        // Segments may hold the beginning of what is in memory too.
        var unwritten = _tail.FirstWhere(items[^1].LastIndex, static (entry, last) => entry.Index > last);
        var bytes = Math.Max(0, _tail.BytesFrom(unwritten) - behind);
        for (var i = items.Count - 1; i >= 0 && items[i].NextOffset > first; i--)
        {
            bytes += items[i].BytesWithin(first, end);
        }

        return Math.Max(inMemory, bytes);
    }

    private static long Share(long bytes, ulong part, ulong whole) =>
        whole == 0 ? 0 : (long)((double)bytes * Math.Min(part, whole) / whole);

    /// <summary>Whether the log's beginning was moved and the WAL does not have that yet: it cannot be moved again.</summary>
    public bool IsStartMoving => _progress.StartIndex < _start.Index;

    /// <summary>In which steps the log can be cut; from the next segment on. Set by the owner.</summary>
    public LogPace Pace
    {
        get => _progress.Pace;
        set => _progress.Pace = value;
    }

    /// <summary>
    /// The offset behind which segments hold at most so many bytes, rounded up to an index point. No I/O.
    /// </summary>
    public long OffsetOfLastBytes(long bytes)
    {
        var segments = _progress.Segments;
        var behind = 0L;
        for (var i = segments.Items.Count - 1; i >= 0; i--)
        {
            var segment = segments.Items[i];
            if (behind + segment.Length > bytes)
            {
                var from = segment.Length - (bytes - behind);
                return segment.PointAtOrBehind(from) is { } point ? point.BaseOffset : segment.NextOffset;
            }

            behind += segment.Length;
        }

        return FirstOffset;
    }

    /// <summary>
    /// The offset before which all records in segments are older than a time, by their own timestamps, rounded down to an
    /// index point; a record that is younger holds all behind it. No I/O.
    /// </summary>
    /// <param name="unixMilliseconds">The time.</param>
    /// <param name="start">Segments that end at or before this offset are passed over, however young their records are.</param>
    public long OffsetOfOlderThan(long unixMilliseconds, long start = 0)
    {
        foreach (var segment in _progress.Segments.Items)
        {
            if (segment.NextOffset > start && segment.MaxTimestamp >= unixMilliseconds)
            {
                return segment.PointAtTime(unixMilliseconds).BaseOffset;
            }
        }

        return _progress.Segments.NextOffset;
    }

    /// <summary>
    /// When, in Unix milliseconds, <see cref="OffsetOfOlderThan"/> from an offset on first gives more than that; null where no
    /// segment holds records behind it.
    /// </summary>
    public long? TimeOfNextOffset(long offset)
    {
        foreach (var segment in _progress.Segments.Items)
        {
            if (segment.NextOffset > offset)
            {
                return segment.TimeBehind(offset);
            }
        }

        return null;
    }
}
