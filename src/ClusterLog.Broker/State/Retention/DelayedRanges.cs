using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Delayed records as ascending offset ranges, each with the latest due time in it. One thread at a time.</summary>
internal sealed class DelayedRanges
{
    /// <summary>Maximum number of ranges. Beyond it close ones merge, so some records count as delayed for longer than they are.</summary>
    public const int RangesMax = 1 << 14;

    private readonly List<(long First, long End, long DueAt)> _ranges = [];

    /// <summary>The latest due time; 0 if there are no ranges.</summary>
    public long LatestDue => _ranges.Count > 0 ? _ranges.Max(static range => range.DueAt) : 0;

    /// <summary>Whether a batch's delivery block has due times. Does not allocate.</summary>
    public static bool HasDelays(ReadOnlyMemory<byte> batch, in RecordBatchHeader header)
    {
        if (!header.Attributes.HasDeliveries || header.DeliveryBytes <= DeliveryBlock.LengthBytes)
        {
            return false;
        }

        var reader = new WireReader(batch[(header.DeliveriesAt + DeliveryBlock.LengthBytes)..]);
        reader.ReadArrayHeader();
        reader.Skip();
        return !reader.TryReadNil();
    }

    /// <summary>Adds the delayed records of the log's next entry.</summary>
    public void Add(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Data
            || !RecordBatchHeader.TryRead(entry.Payload.Span, out var header)
            || !HasDelays(entry.Payload, header)
            || !DeliveryBlock.TryRead(entry.Payload.Span, header, out var block, out _))
        {
            return;
        }

        if (!header.Attributes.IsCompacted)
        {
            for (var i = 0; i < header.RecordCount; i++)
            {
                Add(entry.BaseOffset + i, entry.BaseOffset + i + 1, block[i].NotBefore);
            }
        }
        else if (!TryAddRecords(entry.Payload) && header.RecordCount > 0)
        {
            Add(entry.BaseOffset, entry.NextOffset, Enumerable.Range(0, header.RecordCount).Max(i => block[i].NotBefore));
        }
    }

    /// <summary>Adds ranges that follow the present ones.</summary>
    public void Add(DelayedRanges later) => later._ranges.ForEach(range => Add(range.First, range.End, range.DueAt));

    /// <summary>Adds a range that follows the present ones, unless it has no due time.</summary>
    public void Add(long first, long end, long dueAt)
    {
        if (dueAt == 0)
        {
            return;
        }

        if (_ranges.Count > 0 && _ranges[^1] is var last && last.End == first && last.DueAt / 1_000 == dueAt / 1_000)
        {
            _ranges[^1] = (last.First, end, Math.Max(last.DueAt, dueAt));
            return;
        }

        _ranges.Add((first, end, dueAt));
        if (_ranges.Count > RangesMax)
        {
            MergeClosest();
        }
    }

    /// <summary>The ranges that overlap an offset range and are due at or after a time.</summary>
    public IEnumerable<(long First, long End)> DueSince(long first, long end, long since) => _ranges
        .TakeWhile(range => range.First < end)
        .Where(range => range.End > first && range.DueAt >= since)
        .Select(static range => (range.First, range.End));

    public void RemoveAll(Predicate<(long First, long End, long DueAt)> match) => _ranges.RemoveAll(match);

    // In a batch with holes, only the records know their offsets.
    private bool TryAddRecords(ReadOnlyMemory<byte> batch)
    {
        using var memory = new RecordMemory();
        var isReadable = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        while (isReadable && reader.TryRead(out var record))
        {
            Add(record.Offset, record.Offset + 1, record.Delivery.NotBefore);
        }

        return isReadable;
    }

    private void MergeClosest()
    {
        var medianSpan = _ranges.Zip(_ranges.Skip(1), static (left, right) => right.End - left.First).Order().ElementAt(RangesMax / 2);
        var last = 0;
        for (var i = 1; i < _ranges.Count; i++)
        {
            if (_ranges[i].End - _ranges[last].First <= medianSpan)
            {
                _ranges[last] = (_ranges[last].First, _ranges[i].End, Math.Max(_ranges[last].DueAt, _ranges[i].DueAt));
            }
            else
            {
                _ranges[++last] = _ranges[i];
            }
        }

        _ranges.RemoveRange(last + 1, _ranges.Count - last - 1);
    }
}
