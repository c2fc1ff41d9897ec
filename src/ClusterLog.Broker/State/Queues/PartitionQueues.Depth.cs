using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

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

    /// <summary>How many records of a subscription may be under way here.</summary>
    public QueueLimits LimitsOf(SubscriptionInfo subscription)
    {
        var share = Math.Max(1, Replica.Host().QueueRecordsMax / SubscriptionCount);
        return subscription.Settings.InFlightMax switch
        {
            0 => new QueueLimits(share),
            var wanted when Replica.Services.FeatureLevel() >= FeatureLevel.LeasedLimit => new(share, wanted),
            var wanted => new QueueLimits(Math.Min(wanted, share)),
        };
    }

    /// <summary>The limits of a subscription's named consumers here.</summary>
    public PendingBudget BudgetOf(SubscriptionInfo subscription)
    {
        var recordsMax = Replica.Host().QueueRecordsMax;
        var share = recordsMax / SubscriptionCount;
        return PendingBudget.Of(Table, subscription, recordsMax, Math.Max(1, share));
    }

    /// <summary>
    /// Whether a queue has at most a tenth of its share outstanding: with reasons for all, the state might not fit into
    /// a frame.
    /// </summary>
    public bool HasRoomForReasons(PartitionQueue queue) =>
        queue.Runs.Records * Table.Count <= Replica.Host().QueueRecordsMax / 10;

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
        if (Table.Find(subscription.Id) is not { } queue)
        {
            return _partition.Records.Find(FirstOf(subscription), end);
        }

        // The sorter has already left out the empty offsets that the queue has passed.
        var (passed, fresh) = (queue.WaitingBelow(queue.Next), _partition.Records.Find(queue.Next, end));
        return new WaitingRecords(passed.Count + fresh.Count, passed.Count > 0 ? passed.First : fresh.First);
    }

    /// <summary>How many waiting records a named consumer could get, now or when they are due.</summary>
    public long CountUndelivered(SubscriptionInfo subscription) => _partition.Hidden is { Count: > 0 } hidden
        ? WaitingRanges(subscription, _partition.StableOffset)
            .SelectMany(range => hidden.Gaps(range.First, range.End))
            .Sum(range => _partition.Records.Count(range.First, range.End))
        : WaitingOf(subscription, _partition.StableOffset).Count;

    /// <summary>The offset after the oldest <paramref name="count"/> waiting records; 0 if there are fewer.</summary>
    public long SkipWaiting(SubscriptionInfo subscription, long count)
    {
        var queue = QueueOf(subscription);
        foreach (var (first, end) in queue.PassedAndWaiting(queue.Next))
        {
            if (count <= end - first)
            {
                return first + count;
            }

            count -= end - first;
        }

        var (records, stable) = (_partition.Records, _partition.StableOffset);
        return count <= records.Count(queue.Next, stable) ? records.Skip(queue.Next, stable, count) : 0;
    }

    /// <summary>
    /// Ascending ranges below an offset that cover the waiting records, and the empty offsets among new ones.
    /// </summary>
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
            var (count, first) = WaitingOf(subscription, _partition.StableOffset);
            if (!_trends.TryGetValue(subscription.Id, out var trend))
            {
                _trends.Add(subscription.Id, trend = new QueueTrend());
            }

            trend.Look(Replica.NowMilliseconds, _partition.Records.CountEver(_partition.StableOffset), count);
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

    /// <summary>How many receives wait here for records of a subscription.</summary>
    public int CountWaitingReceives(LogIndex subscription) =>
        _waiting.TryGetValue(subscription, out var waiting) ? waiting.Waiters.Count : 0;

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
        var rangesMax = Math.Max(1, DiscardedRangesMax / SubscriptionCount);
        foreach (var (first, end) in OffsetRanges.Intersect(ranges, [(0, Owed.EndOf(subscription))]).Take(rangesMax))
        {
            if (room <= 0)
            {
                break;
            }

            // A new record is sorted first if it may be filtered or aborted, or lies behind one that stays.
            var isUnsorted = end > queue.Next && (IsSorted(subscription) || first > head);
            if (Math.Min(room, (isUnsorted ? queue.Next : end) - first) is > 0 and var count)
            {
                taken.Add((first, first + count));
                (head, room) = (Math.Max(head, queue.Freed.Pass(first + count)), room - count);
            }

            if (isUnsorted)
            {
                _discardsWait = true;
                _sortedForDiscards.Add(subscription.Id);
                Replica.Host().OnToSort(Replica.Group, subscription.Id);
                break;
            }
        }

        _discardsWait |= room <= 0 || taken.Count == rangesMax;
        if (taken.Count > 0)
        {
            changes.Add(new OpenChange(subscription.Id, subscription.StartOf(_partition.Address)));
            changes.Add(new DiscardChange(subscription.Id, taken, reason, deadLetters));
        }
    }

    /// <summary>What the reader of a lease must check, so that it delivers no expired record.</summary>
    public LeaseExpiry ExpiryOf(SubscriptionInfo subscription, IReadOnlyList<QueueLease> leases) => new(
        _shedder.TtlEnd(subscription),
        Table.ExpiriesEnd > 0 && Replica.Services.FeatureLevel() >= FeatureLevel.Gateways ? Table.ExpiriesEnd : 0,
        DueTtlOf(subscription))
    {
        Rescheduled = FindRescheduled(subscription, leases),
    };

    /// <inheritdoc cref="LeaseExpiry.DueTtlMs"/>
    public long DueTtlOf(SubscriptionInfo subscription) =>
        subscription.Settings.Policy.TtlMs is { } ttl && Replica.Host().HasExactLimits(subscription.Name) ? ttl : 0;

    /// <summary>Counts a subscription's records, and has the log read if that is needed for an exact count.</summary>
    public QueueCount CountOf(SubscriptionInfo subscription)
    {
        var unsorted = RequestSorting(subscription);
        var delayed = DelayedOf(subscription.Id) > 0
            ? _backlogs[subscription.Id].Delayed.CountAmong(QueueOf(subscription).Aside)
            : 0;
        return CountByState(subscription, delayed) with { UnsortedFrom = unsorted, IsShedding = _shedder.IsBusy };
    }

    /// <summary>
    /// Counts a subscription's records as far as they are sorted. Others count as ready. Reads no log.
    /// </summary>
    public QueueCount EstimateOf(SubscriptionInfo subscription) =>
        CountByState(subscription, DelayedOf(subscription.Id));

    /// <summary>
    /// Has the sorter read what a queue lacks. Returns the offset where that starts; null if nothing.
    /// </summary>
    public long? RequestSorting(SubscriptionInfo subscription)
    {
        var unsorted = _partition.Address.Config.IsReadOnly ? null : FindUnsorted(subscription);
        if (unsorted is not null)
        {
            Replica.Host().OnToSort(Replica.Group, subscription.Id);
        }

        return unsorted?.First;
    }

    /// <summary>
    /// The one definition of the states that every view shows. A due retry or an expired lease is ready.
    /// </summary>
    private QueueCount CountByState(SubscriptionInfo subscription, long delayed)
    {
        var (runs, now, end) = (QueueOf(subscription).Runs, UnixNow, EndFor(subscription.Id));
        var (retrying, inFlight) = (runs.Waiting - CountDue(RunState.Waiting), runs.Leased - CountDue(RunState.Leased));
        var ready = WaitingOf(subscription, end).Count + runs.Leased - delayed - retrying - inFlight;
        inFlight += Table.Find(subscription.Id)?.Pending?.Count ?? 0;
        return new QueueCount(ready, delayed, retrying, inFlight, end, UnsortedFrom: null, IsShedding: false);

        long CountDue(RunState state) =>
            runs.InDueOrder(state).TakeWhile(run => run.At <= now).Sum(static run => run.Count);
    }

    private long FirstOf(SubscriptionInfo subscription) =>
        Table.Freed.Pass(Math.Max(_partition.StartOffset, subscription.StartOf(_partition.Address)));
}
