using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>How much waits, for those who bound it or want to know.</content>
internal sealed partial class PartitionQueues
{
    private const int DiscardedRangesMax = 1 << 14;

    private readonly Dictionary<LogIndex, QueueTrend> _trends = [];

    // Where the last entry stands that has records come again.
    private LogIndex _goesBackAt;

    public IQueueShedder Shedder => _shedder;

    /// <summary>Below this offset every subscription is done; the partition's start where there is none.</summary>
    public long DoneTo
    {
        get
        {
            var done = long.MaxValue;
            foreach (var subscription in _partition.Address.ServedSubscriptions)
            {
                done = Math.Min(done, Table.Find(subscription.Id)?.LowWatermark ?? FirstOf(subscription));
            }

            // Another leader may have heard of subscriptions that this one has not.
            foreach (var queue in Table.Queues)
            {
                done = IsGone(queue.Subscription) ? done : Math.Min(done, queue.LowWatermark);
            }

            return done < long.MaxValue ? done : _partition.StartOffset;
        }
    }

    /// <summary>
    /// Whether <see cref="DoneTo"/> may be less soon: an entry that has records come again is in the log, and not applied. Nobody need
    /// wait for it any more.
    /// </summary>
    public bool IsGoingBack => Replica.Applied < _goesBackAt;

    /// <summary>The ranges behind <see cref="DoneTo"/> that every subscription is done with, also those that have no queue yet.</summary>
    public List<(long First, long End)> FindDoneBehind() => Table.FindDone(
        DoneTo,
        _partition.Address.ServedSubscriptions
            .Where(subscription => Table.Find(subscription.Id) is null)
            .Select(FirstOf)
            .Append(_partition.HighWatermark)
            .Min());

    /// <summary>The records below an offset that wait for a worker of a subscription. Looks at no more than a few numbers.</summary>
    /// <param name="end">The high watermark, or one behind it.</param>
    public WaitingRecords WaitingOf(SubscriptionInfo subscription, long end)
    {
        if (Table.Find(subscription.Id) is { } queue)
        {
            return queue.WaitingBelow(end);
        }

        var first = FirstOf(subscription);
        return new WaitingRecords(Table.Freed.CountKept(first, end), first);
    }

    /// <summary>The records below any offset that wait for a worker of a subscription, as ascending ranges.</summary>
    public IEnumerable<(long First, long End)> WaitingRanges(SubscriptionInfo subscription, long end)
    {
        var queue = Table.Find(subscription.Id);
        var fresh = OffsetRanges.Except([(queue?.Next ?? FirstOf(subscription), end)], Table.Freed.Ranges);
        return queue is null ? fresh : queue.PassedAndWaiting(end).Concat(fresh);
    }

    /// <summary>What waits for the subscription that is furthest behind; null where there is none.</summary>
    public ReportedBacklog? ReadBacklog()
    {
        ReportedBacklog? deepest = null;
        foreach (var subscription in _partition.Address.ServedSubscriptions)
        {
            var (count, first) = WaitingOf(subscription, _partition.HighWatermark);
            if (!_trends.TryGetValue(subscription.Id, out var trend))
            {
                _trends.Add(subscription.Id, trend = new QueueTrend());
            }

            trend.Look(Replica.NowMilliseconds, _partition.HighWatermark, count);
            if (deepest is null || count > deepest.Records)
            {
                deepest = new ReportedBacklog(
                    subscription.Name,
                    count,
                    count > 0 ? Math.Min(_partition.Estimator.TimeAt(first) ?? -1, UnixNow) : -1,
                    trend.GrowthPerSecond,
                    trend.MillisecondsFor(count) ?? -1);
            }
        }

        return deepest;
    }

    /// <summary>Has this called again when a queue that drops its oldest records has any to drop.</summary>
    public void LookForExcess() => _shedder.Schedule();

    /// <inheritdoc cref="QueueTable.Expire"/>
    public void Expire(LogIndex subscription, IEnumerable<(long First, long End)> ranges)
    {
        Table.Expire(subscription, ranges);
        FreeKeys();
        Count();
    }

    /// <summary>Adds the changes that discard ascending ranges of waiting records, as far as that is possible now. The caller retries the rest.</summary>
    public void AddDiscard(SubscriptionInfo subscription, IEnumerable<(long First, long End)> ranges, DiscardReason reason, List<QueueChange> changes)
    {
        var (queue, deadLetters) = (QueueOf(subscription), subscription.Settings.Policy.DeadLettersDiscards is true);

        // Dead records are outstanding until their letters are stored, and must leave room for leases.
        var (head, room) = (queue.Next, deadLetters ? ((LimitsOf(subscription).OutstandingMax + 1L) / 2) - queue.Runs.Dead : long.MaxValue);
        List<(long First, long End)> taken = [];
        foreach (var (first, end) in ranges.Take(Math.Max(1, DiscardedRangesMax / _partition.Address.Subscriptions.Length)).TakeWhile(_ => room > 0))
        {
            // A new record is sorted first if it may be filtered or aborted, or lies behind one that stays.
            var isUnsorted = end > queue.Next && (IsSorted(subscription) || first > head);
            if (Math.Min(room, (isUnsorted ? queue.Next : end) - first) is > 0 and var count)
            {
                taken.Add((first, first + count));
                (head, room) = (Math.Max(head, queue.Freed.Pass(first + count)), room - count);
            }

            if (isUnsorted)
            {
                _sortedForDiscards.Add(subscription.Id);
                Replica.Services.OnToSort(Replica.Group, subscription.Id);
                break;
            }
        }

        if (taken.Count > 0)
        {
            changes.Add(new OpenChange(subscription.Id, subscription.StartOf(_partition.Address)));
            changes.Add(new DiscardChange(subscription.Id, taken, reason, deadLetters));
        }
    }

    /// <summary>What the reader of a lease must check, so that it delivers no expired record.</summary>
    public LeaseExpiry ExpiryOf(SubscriptionInfo subscription) =>
        new(_shedder.TtlEnd(subscription), Table.ExpiriesEnd > 0 && Replica.Services.FeatureLevel() >= FeatureLevel.Gateways ? Table.ExpiriesEnd : 0);

    /// <summary>Counts a subscription's records, and has the log read if that is needed for an exact count.</summary>
    public QueueCount CountOf(SubscriptionInfo subscription)
    {
        var (queue, now, unsorted) = (QueueOf(subscription), UnixNow, FindUnsorted(subscription));
        if (unsorted is not null)
        {
            Replica.Services.OnToSort(Replica.Group, subscription.Id);
        }

        var delayed = DelayedOf(subscription.Id) > 0 ? _backlogs[subscription.Id].Delayed.CountAmong(queue.Aside) : 0;
        var (retrying, inFlight) = (NotDue(RunState.Waiting), NotDue(RunState.Leased));
        var unfinished = queue.WaitingBelow(_partition.StableOffset).Count + queue.Runs.Leased;
        return new(unfinished - delayed - retrying - inFlight, delayed, retrying, inFlight, _partition.StableOffset, unsorted?.First, _shedder.IsBusy);

        long NotDue(RunState state) => queue.Runs.InDueOrder(state).Where(run => run.At > now).Sum(static run => run.Count);
    }

    private long FirstOf(SubscriptionInfo subscription) =>
        Table.Freed.Pass(Math.Max(_partition.StartOffset, subscription.StartOf(_partition.Address)));
}
