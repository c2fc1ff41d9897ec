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

    // A bit for each record that is not known to be due, wherever it is. They are counted by these.
    private readonly OffsetSet _offsets = new();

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

    private bool IsUnreadUnseen => _unread.First < _unread.End && _known == default;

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
        _offsets.Add(record.Offset, record.Offset + 1);
        Place(record);
    }

    /// <summary>A record is due, and no longer counts.</summary>
    public void OnDue(long offset) => _offsets.Remove(offset, offset + 1);

    /// <summary>Ends what <see cref="BeginFill"/> has begun.</summary>
    public void EndFill(OffsetSet aside)
    {
        // The bits of records that were removed before their time would pile up.
        if (_offsets.Chunks.Count > 2 * aside.Chunks.Count)
        {
            _offsets.IntersectWith(aside);
        }
    }

    /// <summary><see cref="Count"/> without duplicates, and the records that were removed before their time.</summary>
    public long CountAmong(OffsetSet aside)
    {
        _offsets.IntersectWith(aside);
        return _offsets.Count;
    }

    /// <summary>Whether records are aside that it has never seen, as after a change of the leader.</summary>
    public bool IsBehind(PartitionQueue queue) =>
        queue.Aside.FirstFrom(_seenTo) is not null
        || (IsUnreadUnseen && queue.Aside.FirstFrom(_unread.First) < _unread.End);

    /// <summary>By how many records <see cref="CountAmong"/> may be wrong until more is read.</summary>
    /// <param name="delaysEnd">No record from this offset on has a delay.</param>
    /// <param name="now">In Unix milliseconds; the records that are due by then have been taken.</param>
    public long CountUninspected(OffsetSet aside, long delaysEnd, long now)
    {
        var unseen = aside.CountIn(_seenTo, Math.Max(_seenTo, delaysEnd));
        if (IsUnreadUnseen)
        {
            unseen += aside.CountIn(_unread.First, Math.Clamp(delaysEnd, _unread.First, _unread.End));
        }

        // Some of those in the timetable or the log may have fallen due.
        var mayBeDue = MayLack(long.MaxValue, now) ? CountAmong(aside) : 0;
        return Math.Min(aside.Count, unseen + mayBeDue);
    }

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

    private void Place(in SortedRecord record)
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
