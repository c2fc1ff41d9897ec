using System.Numerics;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Which of the records that are aside in a queue come next, by the rules of its subscription. The leader's own: it begins with
/// nothing, says what has to be read from the log, and is bounded, whatever is aside. What it picks may be aside no longer, which the
/// queue finds out: so it may know a record twice, but must not forget any. Without a clock; owned by the shard of the group.
/// </summary>
/// <remarks>
/// Each record that is aside is in one of these places, or beyond the horizon of its kind, from where on the log is read again:
/// ready, in a window for each priority; not due yet; waiting for its key; or picked, on its way to somebody.
/// </remarks>
internal sealed partial class Backlog
{
    /// <summary>The whole records of each priority. More would save no read: the others are kept as bits.</summary>
    private const int OfPriorityMax = 4_096;

    /// <summary>A clock that was set back by less is waited for, instead of reading due times again.</summary>
    private const long ClockWaitMsMax = 1_000;

    private readonly ReadyWindow[] _ready;
    private readonly DelayedWindow _delayed;
    private readonly BusyKeys _busy;
    private readonly PriorityTurns _turns = new();
    private readonly Dictionary<long, SortedRecord> _picked = [];

    // The latest time that it was asked at.
    private long _latest;

    // When a window can go on that waits for the clock.
    private long _resumesAt = long.MaxValue;
    private volatile bool _isDropped;

    public Backlog(QueueOrder order, BacklogSizes sizes)
    {
        // Of a key the first record goes first, however urgent the others are.
        Order = order;
        _ready = order == QueueOrder.Key ? [new ReadyWindow(sizes.ReadyMax)] : NewPriorityWindows(sizes);
        _delayed = new DelayedWindow(sizes.DelayedMax);
        _busy = new BusyKeys(sizes, key => IsHeldElsewhere(key));
    }

    /// <summary>The rule by which records go.</summary>
    public QueueOrder Order { get; }

    /// <summary>The due time of the record at an offset, if it was rescheduled.</summary>
    public Func<long, long?> FindNewDueTime { get; init; } = static _ => null;

    /// <summary>Whether another partition holds back a key. When that ends, call <see cref="Free"/>.</summary>
    public Predicate<ulong> IsHeldElsewhere { get; init; } = static _ => false;

    /// <summary>Told of a delayed record with a key that is due, before its key is checked.</summary>
    public Action<SortedRecord> OnDelayedDue { get; init; } = static _ => { };

    /// <summary>Whether its queue no longer uses it. Read from any thread.</summary>
    public bool IsDropped
    {
        get => _isDropped;
        set => _isDropped = value;
    }

    /// <summary>Those that are not due yet.</summary>
    public DelayedWindow Delayed => _delayed;

    /// <summary>How many records can go, at most.</summary>
    public int Ready => _ready.Sum(static window => window.Count);

    /// <summary>When the next of them is, in Unix milliseconds; <see cref="long.MaxValue"/> for none.</summary>
    public long NextDue => Math.Min(_delayed.NextDue, _resumesAt);

    /// <summary>About how many records are not due yet, including those removed before their time.</summary>
    /// <param name="now">In Unix milliseconds.</param>
    public long EstimateDelayed(long now)
    {
        PassDue(now);
        return _delayed.Count;
    }

    /// <summary>How many records are not due yet, as far as the log was read. Takes a pass over their bits.</summary>
    public long CountDelayed(long now, PartitionQueue queue)
    {
        PassDue(now);
        return _delayed.CountAmong(queue.Aside);
    }

    /// <inheritdoc cref="DelayedWindow.CountUninspected"/>
    public long CountUninspected(long delaysEnd, long now, PartitionQueue queue)
    {
        PassDue(now);
        return _delayed.CountUninspected(queue.Aside, delaysEnd, now);
    }

    /// <summary>The records that are due next of those that are not due yet, as far as the log was read.</summary>
    /// <param name="recordsMax">The most records.</param>
    /// <param name="now">In Unix milliseconds.</param>
    public IReadOnlyList<SortedRecord> PeekDelayed(int recordsMax, long now)
    {
        PassDue(now);
        return _delayed.Peek(recordsMax);
    }

    /// <summary>Whether <see cref="Take"/> would find anything.</summary>
    /// <param name="now">In Unix milliseconds.</param>
    /// <param name="queue">As it is now.</param>
    public bool HasReady(long now, PartitionQueue queue)
    {
        PassDue(now);
        return Array.Exists(_ready, window => HasFirst(window, now, queue));
    }

    /// <summary>Picks records, which are nobody else's until <see cref="Settle"/>.</summary>
    /// <param name="recordsMax">The most records.</param>
    /// <param name="now">In Unix milliseconds.</param>
    /// <param name="queue">As it is now.</param>
    /// <param name="picks">Gets them, those that come first in front.</param>
    /// <param name="keyBatches">Whether several records of one key may be picked.</param>
    /// <param name="keysMax">Of key batches: the most keys.</param>
    public void Take(
        int recordsMax,
        long now,
        PartitionQueue queue,
        List<QueuePick> picks,
        bool keyBatches = false,
        int keysMax = int.MaxValue)
    {
        PassDue(now);
        if (keyBatches && Order == QueueOrder.Key)
        {
            TakeKeyBatches(recordsMax, keysMax, now, queue, picks);
            return;
        }

        for (; recordsMax > 0 && Choose(now, queue) is { } window && window.TryTake(out var record); recordsMax--)
        {
            _picked.Add(record.Offset, record);
            AddPick(record, picks);
        }
    }

    /// <summary>The entry with these picks is applied, or perhaps never will be: what is aside still can be picked again.</summary>
    public void Settle(IReadOnlyList<QueuePick> picks, PartitionQueue queue)
    {
        foreach (var pick in picks)
        {
            _busy.OnSettled(pick.Key);
            for (var offset = pick.First; offset < pick.First + pick.Count; offset++)
            {
                if (_picked.Remove(offset, out var record) && queue.Aside.Contains(offset))
                {
                    WindowOf(record).Add(record);
                }
            }

            Free(pick.Key, queue);
        }
    }

    /// <summary>A key may be free by now: lets the next record come that has waited for it.</summary>
    public void Free(ulong key, PartitionQueue queue)
    {
        if (key != 0 && _busy.TryTake(key, queue.Runs, out var record))
        {
            WindowOf(record).Add(record);
        }
    }

    private static ReadyWindow[] NewPriorityWindows(BacklogSizes sizes) =>
    [
        .. Enumerable.Range(0, DeliveryAttributes.PriorityMax + 1).Select(priority =>
            new ReadyWindow(Math.Min(sizes.ReadyMax, OfPriorityMax), sizes.ReadySpanMax, (byte)priority)),
    ];

    /// <summary>Whether the clock was set back so far that the first record of a window may not be due.</summary>
    private static bool AwaitsClock(ReadyWindow window, long now) =>
        window.TryPeek(out var first) && first.MayBeDueEarlier && first.NotBefore > now;

    private void AddPick(in SortedRecord record, List<QueuePick> picks)
    {
        if (record.Key != 0)
        {
            _busy.OnPicked(record.Key);
        }

        var pick = new QueuePick(record.Offset, 1, record.Key, PriorityOf(record));
        if (picks.Count > 0 && picks[^1] is var last && pick.Continues(last))
        {
            picks[^1] = last with { Count = last.Count + 1 };
        }
        else
        {
            picks.Add(pick);
        }
    }

    private ReadyWindow WindowOf(in SortedRecord record) => _ready[PriorityOf(record)];

    private byte PriorityOf(in SortedRecord record) => Order == QueueOrder.Key ? default : record.Priority;

    private void PassDue(long now)
    {
        _latest = Math.Max(_latest, now);
        if (_resumesAt <= now)
        {
            _resumesAt = long.MaxValue;
        }

        while (_delayed.TryTakeDue(now, out var record))
        {
            // The timetable still has the old time of a record that was postponed.
            var dueAt = FindNewDueTime(record.Offset) ?? record.NotBefore;
            if (dueAt <= now)
            {
                _delayed.OnDue(record.Offset);
            }

            WindowOf(record).Add(record);
        }
    }

    private ReadyWindow? Choose(long now, PartitionQueue queue)
    {
        var isWeighted = Order == QueueOrder.Weighted;
        var ready = 0u;
        for (var priority = _ready.Length - 1; priority >= 0 && (isWeighted || ready == 0); priority--)
        {
            ready |= HasFirst(_ready[priority], now, queue) ? 1u << priority : 0;
        }

        return ready == 0 ? null : _ready[isWeighted ? _turns.Next(ready) : BitOperations.Log2(ready)];
    }

    /// <summary>Whether the first record of a window can go. Those that cannot, leave it: gone, not due, or waiting for their key.</summary>
    private bool HasFirst(ReadyWindow window, long now, PartitionQueue queue)
    {
        while (window.TryPeek(out var first))
        {
            first = first.Rescheduled(queue);
            if (first.MayBeDueEarlier && first.NotBefore > now)
            {
                // The clock was set back, and only the log has the exact times.
                if (first.NotBefore - now > ClockWaitMsMax)
                {
                    window.Rewind();
                }
                else
                {
                    _resumesAt = Math.Min(_resumesAt, first.NotBefore);
                }

                return false;
            }

            var isHere = queue.Aside.Contains(first.Offset) && !_picked.ContainsKey(first.Offset);
            if (isHere && first.Key != 0 && first.NotBefore > 0 && first.NotBefore <= now)
            {
                OnDelayedDue(first);
            }

            if (isHere && first.NotBefore <= now && !_busy.Keep(first, queue.Runs))
            {
                // Of a key whatever is due goes by its offset, so that one that may be missing is waited for.
                return first.Key == 0 || !_delayed.MayLack(first.Offset, now);
            }

            window.TryTake(out _);
            if (isHere && first.NotBefore > now)
            {
                // The clock was set back, or the record was postponed.
                _delayed.Add(first);
            }

            Free(first.Key, queue);
        }

        return false;
    }
}
