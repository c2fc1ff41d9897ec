using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <content>What it gets from the log.</content>
internal sealed partial class Backlog
{
    private readonly List<ulong> _filledKeys = [];
    private BacklogNeed _served;

    /// <summary>What has to be read from the log next, each need in its turn; null for nothing.</summary>
    /// <param name="queue">As it is now.</param>
    /// <param name="highWatermark">The partition's.</param>
    public BacklogGap? FindGap(PartitionQueue queue, long highWatermark)
    {
        foreach (var window in _ready)
        {
            if (window.Horizon < queue.Next)
            {
                window.PassTo(NextAside(queue, window.Horizon));
            }
        }

        const int Needs = (int)BacklogNeed.OfKey + 1;
        for (var turn = 1; turn <= Needs; turn++)
        {
            var need = (BacklogNeed)(((int)_served + turn) % Needs);
            if (FindGap(need, queue, highWatermark) is { } first)
            {
                return new BacklogGap(need, first, need == BacklogNeed.News ? highWatermark : queue.Next);
            }
        }

        return null;
    }

    /// <summary>Takes in what was read.</summary>
    /// <param name="gap">What was to be read.</param>
    /// <param name="end">How far it was.</param>
    /// <param name="records">All of them that may be aside, by offset.</param>
    /// <param name="now">In Unix milliseconds.</param>
    /// <param name="queue">As it is now: it has passed new ones.</param>
    public void Fill(BacklogGap gap, long end, IReadOnlyList<SortedRecord> records, long now, PartitionQueue queue)
    {
        _served = gap.Need;
        end = Math.Min(end, queue.Next);
        if (end <= gap.First)
        {
            return;
        }

        PassDue(now);
        Array.ForEach(_ready, window => window.BeginFill(gap.First, end));
        _delayed.BeginFill(gap.First, end);
        _busy.BeginFill(gap.First, end);
        if (records is PlainRecords)
        {
            foreach (var (first, rangeEnd) in queue.Aside.RangesIn(gap.First, end))
            {
                _ready[0].FillPlain(first, rangeEnd);
            }
        }
        else
        {
            foreach (var record in records)
            {
                if (record.Offset < end && queue.Aside.Contains(record.Offset))
                {
                    Fill(record.Rescheduled(queue));
                }
            }
        }

        _delayed.EndFill(queue.Aside);
        _busy.EndFill(_ready[0].Horizon, _filledKeys);
        _filledKeys.ForEach(key => Free(key, queue));
        _filledKeys.Clear();
    }

    private static long NextAside(PartitionQueue queue, long offset) => queue.Aside.FirstFrom(offset) ?? queue.Next;

    private long? FindGap(BacklogNeed need, PartitionQueue queue, long highWatermark)
    {
        switch (need)
        {
            case BacklogNeed.News when Order != QueueOrder.Key && _delayed.IsBehind(queue):
                // No window takes new records before it has the older ones, so they would be read twice.
                return null;
            case BacklogNeed.News:
                return queue.Next < highWatermark && queue.AsideRoom >= BacklogGap.RecordsMax ? queue.Next : null;
            case BacklogNeed.Ready:
                return Array.FindLast(_ready, window => window.IsLow && window.Horizon < queue.Next)?.Horizon;
            case BacklogNeed.Delayed:
                if (_delayed.FindUnread(queue.Next) is { } unread)
                {
                    _delayed.PassTo(NextAside(queue, unread));
                }

                return _delayed.FindUnread(queue.Next);
            default:
                return _busy.Unread;
        }
    }

    private void Fill(in SortedRecord record)
    {
        // What was due at any time has left the delayed ones, also if the clock was set back since.
        var isNews = _delayed.IsNews(record);
        if (record.NotBefore > _latest)
        {
            if (isNews)
            {
                _delayed.Add(record);
            }
        }
        else if (isNews)
        {
            // Whoever has passed it before it was due does not come back for it.
            _delayed.OnDue(record.Offset);
            WindowOf(record).Add(record);
        }
        else
        {
            WindowOf(record).Fill(record);
            _busy.Fill(record);
        }
    }
}
