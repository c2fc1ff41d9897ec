using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Queues;

/// <content>
/// Queues that do not go by offsets alone. While this replica leads it keeps a backlog for each of them that somebody has asked for
/// something, and has it filled from the log for as long as anybody takes part.
/// </content>
internal sealed partial class PartitionQueues
{
    private readonly Dictionary<LogIndex, Backlog> _backlogs = [];
    private readonly HashSet<LogIndex> _sortedForDiscards = [];
    private SortingShare _share;

    /// <summary>Whether all replicas know the apply rules of <see cref="FeatureLevel.QueueModel"/>.</summary>
    public bool HasQueueModel => Replica.Services.FeatureLevel() >= FeatureLevel.QueueModel;

    private long Soon => UnixNow + (long)DueSoon.Lead.TotalMilliseconds;

    /// <summary>How many records of a queue are not due yet, as far as that is known here.</summary>
    public long DelayedOf(LogIndex subscription) =>
        _backlogs.TryGetValue(subscription, out var backlog) && Table.Find(subscription) is { } queue
            ? backlog.CountDelayed(UnixNow, queue)
            : 0;

    /// <summary>
    /// How many waiting records may be counted as ready although they are delayed, or the reverse, because their due
    /// times are yet to be read. Reads no log.
    /// </summary>
    public long UninspectedOf(SubscriptionInfo subscription)
    {
        var queue = QueueOf(subscription);
        var delaysEnd = Math.Min(_partition.DelaysEnd, EndFor(subscription.Id));
        var firstNew = Math.Max(queue.Next, _partition.DeliveriesFrom);
        var unsorted = firstNew < delaysEnd ? _partition.Records.Count(firstNew, delaysEnd) : 0;
        if (!_backlogs.TryGetValue(subscription.Id, out var backlog))
        {
            return unsorted + queue.Aside.CountIn(0, delaysEnd);
        }

        return unsorted + backlog.CountUninspected(delaysEnd, UnixNow, queue);
    }

    /// <summary>Has the sorter read the due times that a count lacks. Returns whether it is going to.</summary>
    /// <remarks>
    /// Not with a filter: sorting skips records for good, and monitoring must not decide which ones a change of the
    /// filter still reaches.
    /// </remarks>
    public bool RequestDueTimes(SubscriptionInfo subscription) =>
        subscription.Filter is null && UninspectedOf(subscription) > 0 && RequestSorting(subscription) is not null;

    /// <summary>The queue that has spilled these records; null if it has no more use for any of them.</summary>
    public PartitionQueue? QueueOf(QueueSpill spill) =>
        _backlogs.GetValueOrDefault(spill.Subscription) == spill.Backlog
        && _partition.Address.FindSubscription(spill.Subscription) is { } subscription
            ? QueueOf(subscription)
            : null;

    /// <summary>From where on the log has to be read to say what a queue has ready, and how far it goes; null where it has not.</summary>
    public (long First, long HighWatermark)? FindUnsorted(SubscriptionInfo subscription) =>
        BacklogOf(subscription) is { } backlog && (backlog.Delayed.NeedsMore ? 0 : FindGap(backlog, QueueOf(subscription))?.First) is { } first
            ? (first, EndFor(subscription.Id))
            : null;

    /// <summary>Whether any of these records is aborted, or may still be.</summary>
    public bool HasUncommitted(long first, long end) => end > _partition.StableOffset || _partition.Aborted.Overlaps(first, end);

    /// <summary>Whether an offset holds a committed record, or held one before it was deleted.</summary>
    public bool MayBePending(long offset) =>
        offset < _partition.StableOffset && !HasUncommitted(offset, offset + 1)
        && Table.Delays?.Cancelled.Contains(offset) != true
        && _partition.Records.Empty?.CountIn(offset, offset + 1) is null or 0;

    /// <summary>Picks records of a sorted queue, until <see cref="Settle"/>; null where the queue is none.</summary>
    public LeasedPicks? Pick(
        SubscriptionInfo subscription, int recordsMax, bool keyBatches = false, int keysMax = int.MaxValue)
    {
        if (BacklogOf(subscription) is not { } backlog)
        {
            return null;
        }

        List<QueuePick> picks = [];
        backlog.Take(recordsMax, UnixNow, QueueOf(subscription), picks, keyBatches, keysMax);
        var keepsPriorities = Replica.Services.FeatureLevel() >= FeatureLevel.KeptPriorities;
        return new LeasedPicks(backlog, keepsPriorities ? picks : picks.ConvertAll(static pick => pick with { Priority = 0 }));
    }

    /// <summary>The entry with these picks is applied, or nobody waits for it any more.</summary>
    public void Settle(SubscriptionInfo subscription, LeasedPicks picks) => picks.Backlog.Settle(picks.Picks, QueueOf(subscription));

    /// <summary>What is to be done next for a subscription, which the caller then has to do; null where it has no backlog.</summary>
    public SortNeed? FindToSort(LogIndex subscription)
    {
        if (_partition.Address.FindSubscription(subscription) is not { } info || BacklogOf(info) is not { } backlog)
        {
            // Nobody needs the one that there was.
            _backlogs.Remove(subscription, out var unused);
            unused?.IsDropped = true;
            return null;
        }

        // What cannot go leaves room for others.
        var queue = QueueOf(info);
        backlog.HasReady(UnixNow, queue);
        var exchange = backlog.Delayed.BeginExchange(queue.Aside.Count);
        var task = exchange is null && FindGap(backlog, queue) is { } gap
            ? new SortTask(_partition.Address, info, backlog, gap)
            {
                PlainEnd = _partition.Address.Config.MayHaveCompacted ? 0 : Bounds.PlainEnd,
                Aborted = info.Settings.ReadsUncommitted ? default : _partition.Aborted,
                RecordBytes = RecordBytes,
                Spill = SpillRuleOf(backlog, queue),
            }
            : null;
        return new SortNeed(backlog.Delayed, backlog.Delayed.HasTimetable, exchange, task);
    }

    /// <summary>The records of a subscription that are due within <see cref="DueSoon.Lead"/>; null for none.</summary>
    public DueSoon? FindDueSoon(LogIndex subscription) =>
        _backlogs.TryGetValue(subscription, out var backlog) && Table.Find(subscription) is { } queue
        && backlog.Delayed.FindDue(UnixNow, Soon, queue.Aside) is { Count: > 0 } records
            ? new DueSoon(_partition.Address, records, RecordBytes)
            : null;

    /// <summary>Gives a backlog what was read for it. One that is no longer in use does not matter.</summary>
    public void Fill(SortTask task, SortRead read) =>
        task.Backlog.Fill(task.Gap, read.End, read.Records, UnixNow, QueueOf(task.Subscription));

    /// <summary>The backlog of a subscription's queue, perhaps a new one; null where its records go by their offsets.</summary>
    private Backlog? BacklogOf(SubscriptionInfo subscription)
    {
        if (!IsSorted(subscription))
        {
            return null;
        }

        if (!_backlogs.TryGetValue(subscription.Id, out var backlog))
        {
            // Who asks may have heard of other settings than those that the log is read by.
            var order = (_partition.Address.FindSubscription(subscription.Id) ?? subscription).Settings.Order;
            var id = subscription.Id;
            backlog = _backlogs[id] = new Backlog(order, _share.Of(Replica.Host().Backlogs))
            {
                IsHeldElsewhere = key => IsHeldElsewhere(id, key),
                OnDelayedDue = record => OnDelayedDue(id, record),
                FindNewDueTime = offset => Table.Delays?.DueAtOf(offset),
            };
        }

        return backlog;
    }

    private bool IsSorted(SubscriptionInfo subscription) =>
        subscription.Settings.IsSorted
        || _sortedForDiscards.Contains(subscription.Id)
        || _partition.Address.Config.MayHaveCompacted
        || _partition.DeliveriesFrom < _partition.HighWatermark
        || Table.Find(subscription.Id) is { Aside.Count: > 0 };

    private SpillRule? SpillRuleOf(Backlog backlog, PartitionQueue queue)
    {
        if (_partition.Address.Config.MayHaveCompacted)
        {
            // A copy would outlive a record that compaction has removed.
            return null;
        }

        var delayed = Math.Min(queue.Aside.Count, backlog.EstimateDelayed(UnixNow));
        var ready = queue.Aside.Count - delayed + Math.Max(0, SortableEnd(queue) - queue.Next);
        var bytesMin = Replica.Host().Backlogs.SpillBytesMin;
        return SpillRule.For(ready * RecordBytes, delayed * RecordBytes, bytesMin, UnixNow);
    }

    private BacklogGap? FindGap(Backlog backlog, PartitionQueue queue) =>
        backlog.FindGap(queue, SortableEnd(queue)) is { } gap ? _share.Of(gap) : null;

    /// <summary>One past the last record that can be sorted now.</summary>
    private long SortableEnd(PartitionQueue queue)
    {
        // New records wait where too many are aside for the partition's state, which has to fit into one frame.
        var bytesMax = Replica.Host().AsideBytesMax / SubscriptionCount;
        var hasRoom = queue.Aside.SizeBytes < bytesMax && queue.Aside.Count < _share.AsideMax;
        return hasRoom && queue.AsideRoom >= BacklogGap.RecordsMax ? EndFor(queue.Subscription) : queue.Next;
    }

    /// <summary>One past the last record that a subscription's isolation level lets it see.</summary>
    private long EndFor(LogIndex subscription) =>
        _partition.Address.FindSubscription(subscription) is { Settings.ReadsUncommitted: true }
            ? _partition.HighWatermark
            : _partition.StableOffset;

    /// <summary>When any records are due of which a queue has room for one, in Unix milliseconds.</summary>
    private static long NextDueOf(PartitionQueue queue, Backlog? backlog, QueueLimits limits) =>
        backlog is null || limits.RoomForNew(queue.Runs) == 0 ? queue.NextDue(limits) : Math.Min(queue.NextDue(limits), backlog.NextDue);

    /// <summary>Lets the records come that have waited for keys that are free now.</summary>
    private void FreeKeys()
    {
        foreach (var (subscription, key) in Table.FreedKeys)
        {
            if (_backlogs.TryGetValue(subscription, out var backlog) && Table.Find(subscription) is { } queue)
            {
                backlog.Free(key, queue);
            }
        }
    }

    /// <summary>Has the log read for the queues that somebody takes part in: who waits, or has records, or will get some back.</summary>
    private void CallSorter()
    {
        foreach (var (id, backlog) in _backlogs)
        {
            if (_waiting.TryGetValue(id, out var waiting) && !waiting.Waiters.IsEmpty)
            {
                CallSorter(backlog, QueueOf(waiting.Subscription));
            }
            else if (Table.Find(id) is { } queue && queue.Runs.LastDue > UnixNow)
            {
                CallSorter(backlog, queue);
            }
        }
    }

    private void CallSorter(Backlog backlog, PartitionQueue queue)
    {
        if (backlog.Delayed.NeedsExchange || FindGap(backlog, queue) is not null)
        {
            Replica.Host().OnToSort(Replica.Group, queue.Subscription);
        }

        if (backlog.NextDue <= Soon)
        {
            Replica.Host().OnDueSoon(Replica.Group, queue.Subscription);
        }
    }

    private void DropBacklog(LogIndex subscription)
    {
        if (!_backlogs.Remove(subscription, out var backlog))
        {
            return;
        }

        backlog.IsDropped = true;
        if (backlog.Delayed.HasTimetable)
        {
            // Which deletes it.
            Replica.Host().OnToSort(Replica.Group, subscription);
        }
    }

    private void DropBacklogs()
    {
        _gates.Clear();
        _descendantGates.Clear();
        foreach (var subscription in _backlogs.Keys)
        {
            DropBacklog(subscription);
        }
    }

    /// <summary>A backlog knows which records its queue has passed: one that went back is read anew.</summary>
    private void ForgetSought(QueueCommand command)
    {
        if (_backlogs.Count == 0 && _gates.Count == 0)
        {
            return;
        }

        foreach (var seek in command.Changes.Where(static change => change is SeekChange or PositionChange))
        {
            DropGates(seek.Subscription);
            DropBacklog(seek.Subscription);
        }
    }

    /// <summary>The metadata describes the subscriptions anew: what was sorted by other rules, or in another share, is sorted again.</summary>
    private void DropChangedBacklogs()
    {
        _sortedForDiscards.RemoveWhere(IsGone);
        var before = _share;
        _share = SortingShare.Among(_partition.Address.Subscriptions.Length);
        foreach (var (id, backlog) in _backlogs)
        {
            if (_share != before || _partition.Address.FindSubscription(id)?.Settings.Order != backlog.Order)
            {
                DropBacklog(id);
            }
        }
    }
}
