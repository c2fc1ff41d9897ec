namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Records of one kind, by their offsets: of those that are aside all below a <see cref="Horizon"/>, and none beyond it. Where there
/// is no room for more, the horizon comes nearer. One may be in it twice. Owned by its <see cref="Backlog"/>.
/// </summary>
/// <param name="recordsMax">The most records; 4 or more.</param>
internal sealed class ReadyWindow(int recordsMax)
{
    private readonly PriorityQueue<SortedRecord, long> _records = new();
    private long _fillsFrom = long.MaxValue;

    /// <summary>How many records it has.</summary>
    public int Count => _records.Count;

    /// <summary>From this offset on the log has to be read; <see cref="long.MaxValue"/> where it never has to be.</summary>
    public long Horizon { get; private set; }

    /// <summary>Whether it is time to read what lies beyond the horizon.</summary>
    public bool IsLow => Count < recordsMax / 4;

    /// <summary>The key of each record, in no order.</summary>
    public IEnumerable<ulong> Keys => _records.UnorderedItems.Select(static item => item.Element.Key);

    /// <summary>The record with the lowest offset.</summary>
    public bool TryPeek(out SortedRecord first) => _records.TryPeek(out first, out _);

    /// <summary>Takes that one out.</summary>
    public bool TryTake(out SortedRecord first) => _records.TryDequeue(out first, out _);

    /// <summary>Adds a record that has come to be of this kind; beyond the horizon it is found later.</summary>
    public void Add(in SortedRecord record)
    {
        if (record.Offset < Horizon)
        {
            _records.Enqueue(record, record.Offset);
            if (Count > recordsMax)
            {
                Cut(recordsMax / 2);
            }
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
        if (first <= Horizon && Horizon < end && Count < recordsMax / 2)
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

    /// <summary>Ends what <see cref="BeginFill"/> has begun, where no other part follows.</summary>
    public void EndFill() => _fillsFrom = long.MaxValue;

    /// <summary>Keeps the first records, fewer than there are.</summary>
    public void Cut(int count)
    {
        var kept = new (SortedRecord Record, long Offset)[count];
        for (var i = 0; i < count; i++)
        {
            _records.TryDequeue(out kept[i].Record, out kept[i].Offset);
        }

        Horizon = _records.Peek().Offset;
        _records.Clear();
        _records.EnqueueRange(kept);
    }
}
