namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Records of one kind, by their offsets: of those that are aside all below a <see cref="Horizon"/>, and none beyond it. Where there
/// is no room for more, the horizon comes nearer. One may be in it twice. Owned by its <see cref="Backlog"/>.
/// </summary>
/// <remarks>
/// Only the first records are kept whole. The later ones are a bit each, so that the log need not be read again for
/// every priority. Invariant: whole records &lt;= bits &lt;= Horizon, by offset.
/// </remarks>
/// <param name="recordsMax">The most whole records; 4 or more.</param>
/// <param name="spanMax">How many offsets the bits may span. Must be 0 if records have keys, which a bit loses.</param>
/// <param name="priority">The priority of the records that are bits.</param>
internal sealed class ReadyWindow(int recordsMax, long spanMax = 0, byte priority = 0)
{
    private readonly PriorityQueue<SortedRecord, long> _records = new();
    private long _fillsFrom = long.MaxValue;

    // Null while there are none. No record among them is due later than _bitsDueBy.
    private OffsetSet? _bits;
    private long _firstBit = long.MaxValue;
    private long _bitsDueBy;

    /// <summary>How many records it has.</summary>
    public int Count => _records.Count + (int)(_bits?.Count ?? 0);

    /// <summary>From this offset on the log has to be read; <see cref="long.MaxValue"/> where it never has to be.</summary>
    public long Horizon { get; private set; }

    /// <summary>Whether it is time to read what lies beyond the horizon.</summary>
    public bool IsLow => _bits is null && Count < recordsMax / 4;

    /// <summary>The whole records, in no order.</summary>
    public IEnumerable<SortedRecord> Records => _records.UnorderedItems.Select(static item => item.Element);

    /// <summary>The record with the lowest offset.</summary>
    public bool TryPeek(out SortedRecord first)
    {
        if (_records.TryPeek(out first, out _))
        {
            return true;
        }

        if (_bits is null)
        {
            return false;
        }

        first = new SortedRecord(_firstBit, _bitsDueBy, priority) { MayBeDueEarlier = true };
        return true;
    }

    /// <summary>Takes that one out.</summary>
    public bool TryTake(out SortedRecord first)
    {
        if (_records.TryDequeue(out first, out _))
        {
            return true;
        }

        if (!TryPeek(out first))
        {
            return false;
        }

        RemoveBits(_firstBit, _firstBit + 1);
        return true;
    }

    /// <summary>Adds a record that has come to be of this kind; beyond the horizon it is found later.</summary>
    public void Add(in SortedRecord record)
    {
        if (record.Offset >= Horizon)
        {
            return;
        }

        if (record.Offset >= _firstBit)
        {
            AddBits(record.Offset, record.Offset + 1, record.NotBefore);
            return;
        }

        _records.Enqueue(record, record.Offset);
        if (_records.Count > recordsMax)
        {
            Cut(recordsMax / 2);
        }
    }

    /// <summary>There is nothing of this kind from the horizon up to an offset.</summary>
    public void PassTo(long offset) => Horizon = Math.Max(Horizon, offset);

    /// <summary>
    /// A part of the log was read, of which <see cref="Fill"/> gets the records that are aside: if the horizon lies in it and there is
    /// room, it moves to its end.
    /// </summary>
    public void BeginFill(long first, long end)
    {
        _fillsFrom = long.MaxValue;
        if (first <= Horizon && Horizon < end && (spanMax > 0 || Count < recordsMax / 2))
        {
            (_fillsFrom, Horizon) = (Horizon, end);
        }
    }

    /// <summary>Adds a record of the part that was read, unless it was here before.</summary>
    public void Fill(in SortedRecord record)
    {
        if (record.Offset >= _fillsFrom)
        {
            Add(record);
        }
    }

    /// <summary>As <see cref="Fill"/>, for a range of records that have neither a due time nor a key.</summary>
    public void FillPlain(long first, long end)
    {
        for (var offset = Math.Max(first, _fillsFrom); offset < Math.Min(end, Horizon); offset++)
        {
            if (offset >= _firstBit)
            {
                AddBits(offset, Math.Min(end, Horizon), notBefore: 0);
                return;
            }

            Add(new SortedRecord(offset));
        }
    }

    /// <summary>Ends what <see cref="BeginFill"/> has begun, where no other part follows.</summary>
    public void EndFill() => _fillsFrom = long.MaxValue;

    /// <summary>Keeps the first records whole, fewer than there are, and the others as bits if there is room.</summary>
    public void Cut(int count)
    {
        var kept = new (SortedRecord Record, long Offset)[count];
        for (var i = 0; i < count; i++)
        {
            _records.TryDequeue(out kept[i].Record, out kept[i].Offset);
        }

        if (spanMax == 0)
        {
            Horizon = _records.Peek().Offset;
        }
        else
        {
            MoveToBits();
        }

        _records.Clear();
        _records.EnqueueRange(kept);
    }

    /// <summary>Forgets all records, so that they are read from the log again.</summary>
    public void Rewind()
    {
        if (TryPeek(out var first))
        {
            Horizon = first.Offset;
            _records.Clear();
            RemoveBits(0, long.MaxValue);
        }
    }

    private void MoveToBits()
    {
        _bits ??= new OffsetSet();
        foreach (var (record, offset) in _records.UnorderedItems)
        {
            _bits.Add(offset, offset + 1);
            _bitsDueBy = Math.Max(_bitsDueBy, record.NotBefore);
        }

        _firstBit = _records.Peek().Offset;
        if (_bits.FirstFrom(_firstBit + spanMax) is { } beyond)
        {
            Horizon = beyond;
            RemoveBits(beyond, long.MaxValue);
        }
    }

    private void AddBits(long first, long end, long notBefore)
    {
        var spanEnd = _firstBit + spanMax;
        if (end > spanEnd)
        {
            Horizon = Math.Max(first, spanEnd);
            end = spanEnd;
        }

        _bits!.Add(first, end);
        _bitsDueBy = Math.Max(_bitsDueBy, notBefore);
    }

    private void RemoveBits(long first, long end)
    {
        _bits?.Remove(first, end);
        _firstBit = _bits?.FirstFrom(_firstBit) ?? long.MaxValue;
        if (_firstBit == long.MaxValue)
        {
            _bits = null;
            _bitsDueBy = 0;
        }
    }
}
