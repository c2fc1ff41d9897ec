using ClusterLog.Broker.Metadata;
using ClusterLog.Broker.Partitions;
using ClusterLog.Broker.Shards;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Queues;

/// <content>How much waits, for those who bound it or want to know.</content>
internal sealed partial class PartitionQueues
{
    /// <summary>After a look that has found nothing the next one is no sooner: what is known of times is about right only.</summary>
    private const long LookAgainMilliseconds = 1_000;

    private readonly Dictionary<LogIndex, QueueTrend> _trends = [];
    private UnattendedProposal? _shedding;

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
                    count > 0 ? _partition.TimeAt(first) ?? -1 : -1,
                    trend.GrowthPerSecond,
                    trend.MillisecondsFor(count) ?? -1);
            }
        }

        return deepest;
    }

    /// <summary>Has this called again when a queue that drops its oldest records has any to drop.</summary>
    public void LookForExcess() => LookForExcess(waitMin: 0);

    private void LookForExcess(long waitMin)
    {
        if (!IsServing || _shedding is { IsAnswered: false })
        {
            return;
        }

        var dueAt = long.MaxValue;
        foreach (var subscription in _partition.Address.ServedSubscriptions)
        {
            if (subscription.Settings.Depth.Sheds)
            {
                dueAt = Math.Min(dueAt, ExcessDueAt(subscription));
            }
        }

        if (dueAt < long.MaxValue && Math.Max(waitMin, dueAt - UnixNow) is var wait)
        {
            if (wait <= 0)
            {
                Replica.CallSoon();
            }
            else
            {
                Replica.CallAt(Replica.NowMilliseconds + wait);
            }
        }
    }

    /// <summary>Where this replica leads: has queues give up what is beyond their limits. Nobody waits for that.</summary>
    private void ShedExcess(long nowMilliseconds)
    {
        List<QueueChange> changes = [];
        if (IsServing && _shedding is not { IsAnswered: false })
        {
            foreach (var subscription in _partition.Address.ServedSubscriptions)
            {
                if (subscription.Settings.Depth.Sheds && FindExcess(subscription) is { } excess)
                {
                    changes.Add(new OpenChange(subscription.Id, subscription.StartOf(_partition.Address)));
                    changes.Add(excess);
                }
            }
        }

        if (changes.Count > 0)
        {
            _shedding = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + QueueWork.CommitMilliseconds };
            Propose(_shedding, changes);
        }
        else
        {
            LookForExcess(LookAgainMilliseconds);
        }
    }

    /// <summary>When there will be anything to give up, in Unix milliseconds: the past where there is by now.</summary>
    private long ExcessDueAt(SubscriptionInfo subscription)
    {
        if (FindExcess(subscription) is not null)
        {
            return 0;
        }

        var (age, waiting) = (subscription.Settings.Depth.AgeMs, WaitingOf(subscription, _partition.HighWatermark));
        return age != DepthLimits.Unlimited && waiting.Count > 0 && _partition.TimeAt(waiting.First) is { } oldest
            ? oldest + age + 1
            : long.MaxValue;
    }

    private ShedChange? FindExcess(SubscriptionInfo subscription)
    {
        var (limits, waiting) = (subscription.Settings.Depth, WaitingOf(subscription, _partition.HighWatermark));
        if (waiting.Count == 0)
        {
            return null;
        }

        var below = limits.AgeMs == DepthLimits.Unlimited ? 0 : _partition.PassOlder(waiting.First, UnixNow - limits.AgeMs);
        var max = limits.Records == DepthLimits.Unlimited ? long.MaxValue : limits.Records;
        if (limits.Bytes != DepthLimits.Unlimited && _partition.BytesOf(waiting) is var bytes && bytes > limits.Bytes)
        {
            if (_partition.Address.Config.DeletesAcked || !Table.Freed.IsEmpty)
            {
                // What is given up is deleted here, and those that wait may be far smaller than the average.
                var ranges = Table.Find(subscription.Id)?.WaitingBackwards(_partition.HighWatermark, Partition.RangesWeighedMax)
                    ?? Table.Freed.KeptBackwards(waiting.First, _partition.HighWatermark);
                below = Math.Max(below, _partition.PassExcess(ranges, limits.Bytes));
            }
            else
            {
                max = Math.Min(max, (long)((double)waiting.Count * limits.Bytes / bytes));
            }
        }

        return below > waiting.First || waiting.Count > max ? new ShedChange(subscription.Id, below, max) : null;
    }

    private long FirstOf(SubscriptionInfo subscription) =>
        Table.Freed.Pass(Math.Max(_partition.StartOffset, subscription.StartOf(_partition.Address)));
}
