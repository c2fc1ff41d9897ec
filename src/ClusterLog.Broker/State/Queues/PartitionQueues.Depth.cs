using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>How much waits, for those who bound it or want to know.</content>
internal sealed partial class PartitionQueues
{
    private readonly Dictionary<LogIndex, QueueTrend> _trends = [];

    // Where the last entry stands that has records come again.
    private LogIndex _goesBackAt;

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

    private long FirstOf(SubscriptionInfo subscription) =>
        Table.Freed.Pass(Math.Max(_partition.StartOffset, subscription.StartOf(_partition.Address)));
}
