using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>
/// The records that are due next of those that are not due yet. Where there is no room for all, the latest go to a
/// <see cref="Timetable"/> on disk, and come back before their time. Should that fail, the log is read again for them. Owned by its <see cref="Backlog"/>.
/// </summary>
/// <param name="recordsMax">The most records; 4 or more.</param>
internal sealed partial class DelayedWindow(int recordsMax)
{
    private readonly PriorityQueue<SortedRecord, DueRank> _records = new();

    // From there on records are missing, since there was no room.
    private DueRank _horizon = DueRank.Never;

    // How many of those only the log has: all, or none.
    private long _dropped;

    // The log is read up to _seenTo, save for this part, of which those that are due before _known are here already.
    private (long First, long End) _unread;
    private DueRank _known;
    private long _seenTo;

    // What of the part that is being filled in is to be taken, by offset and by time.
    private (long First, long End) _filling;
    private DueRank _fillsFrom;

    /// <summary>How many records are not due yet, as far as the log was read.</summary>
    public long Count => _records.Count + _later.Count + _filed + _dropped;

    /// <summary>When the first of them is, in Unix milliseconds; <see cref="long.MaxValue"/> for none.</summary>
    public long NextDue => _records.TryPeek(out var first, out _) ? first.NotBefore : long.MaxValue;

    private bool IsLow => _records.Count < recordsMax / 4;

    /// <summary>Whether a record below an offset may be due that is not here, since the log is yet to be read for it.</summary>
    public bool MayLack(long offset, long now) =>
        _horizon.NotBefore <= now || (_unread.First < _unread.End && _unread.First < offset && _known.NotBefore <= now);

    /// <summary>From where the log has to be read; null where it has not.</summary>
    /// <param name="next">The queue's.</param>
    public long? FindUnread(long next)
    {
        See(next);
        if (_unread.First >= _unread.End && _dropped > 0 && IsLow)
        {
            (_unread, _known, _horizon, _dropped) = ((0, _seenTo), _horizon, DueRank.Never, 0);
        }

        return _unread.First < _unread.End ? _unread.First : null;
    }

    /// <summary>None is aside from what <see cref="FindUnread"/> has said up to an offset.</summary>
    public void PassTo(long offset) => _unread.First = Math.Max(_unread.First, offset);

    /// <summary>A part of the log was read, of which the records that are aside follow.</summary>
    public void BeginFill(long first, long end)
    {
        _filling = default;
        if (first >= _seenTo)
        {
            See(first);
            _seenTo = end;
            (_filling, _fillsFrom) = ((first, end), default);
        }
        else if (first <= _unread.First && _unread.First < end)
        {
            (_filling, _fillsFrom) = ((_unread.First, Math.Min(end, _unread.End)), _known);
            _unread.First = end;
        }
    }

    /// <summary>Whether a record of that part was not here before, be it due by now or not.</summary>
    public bool IsNews(in SortedRecord record) =>
        record.NotBefore > 0
        && record.Offset >= _filling.First
        && record.Offset < _filling.End
        && record.Rank.CompareTo(_fillsFrom) >= 0;

    /// <summary>Adds a record that is not due yet.</summary>
    public void Add(in SortedRecord record)
    {
        if (record.Rank.CompareTo(_horizon) >= 0)
        {
            PutOff(record);
            return;
        }

        _records.Enqueue(record, record.Rank);
        if (_records.Count == recordsMax)
        {
            Cut(recordsMax / 2);
        }
    }

    /// <summary><see cref="Count"/> without the records in memory that were discarded before their time.</summary>
    public long CountAmong(OffsetSet aside) => Math.Min(aside.Count, Count - _records.UnorderedItems.Count(item => !aside.Contains(item.Element.Offset)));

    /// <summary>Takes out a record that is due.</summary>
    public bool TryTakeDue(long now, out SortedRecord record)
    {
        record = default;
        return NextDue <= now && _records.TryDequeue(out record, out _);
    }

    /// <summary>The first records that are due next.</summary>
    public IReadOnlyList<SortedRecord> Peek(int recordsMax)
    {
        List<SortedRecord> first = [];
        while (first.Count < recordsMax && _records.TryDequeue(out var record, out _))
        {
            first.Add(record);
        }

        first.ForEach(record => _records.Enqueue(record, record.Rank));
        return first;
    }

    /// <summary>Those that are aside still, and due after one time and by another, in Unix milliseconds; in no order.</summary>
    public List<SortedRecord> FindDue(long after, long by, OffsetSet aside)
    {
        List<SortedRecord> due = [];
        foreach (var (record, _) in _records.UnorderedItems)
        {
            if (record.NotBefore > after && record.NotBefore <= by && aside.Contains(record.Offset))
            {
                due.Add(record);
            }
        }

        return due;
    }

    /// <summary>The queue has passed records up to an offset: those that never came here are to be read.</summary>
    private void See(long next)
    {
        if (_seenTo < next)
        {
            _unread = (_unread.First < _unread.End ? _unread.First : _seenTo, next);
            (_known, _seenTo) = (default, next);
        }
    }

    private void Cut(int count)
    {
        var kept = new SortedRecord[count];
        for (var i = 0; i < count; i++)
        {
            kept[i] = _records.Dequeue();
        }

        _horizon = _records.Peek().Rank;
        foreach (var (record, _) in _records.UnorderedItems)
        {
            PutOff(record);
        }

        _records.Clear();
        Array.ForEach(kept, record => _records.Enqueue(record, record.Rank));
    }
}
