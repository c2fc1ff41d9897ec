using System.Diagnostics.CodeAnalysis;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Finds the expired records of a partition's queues, by their expiry times and by the subscriptions' TTLs, whether or not workers are
/// connected. Owned by the group's shard.
/// </summary>
internal sealed class QueueExpiry(IRetentionHost partition)
{
    private const long CommitTimeStepMs = 10;

    // When this replica applied its records, by the monotonic clock. Finer than the replicated append times.
    private readonly AppendTimes _commits = new(0);
    private (long End, long At) _lastCommit;
    private ExpiryIndex? _index;

    /// <summary>Whether records may have expired that the index has not found yet.</summary>
    public bool IsBehind => _index?.NextDue <= partition.ConfirmedNow;

    private PartitionQueues Queues => partition.Queues;

    private long Now => partition.Replica.NowMilliseconds;

    /// <summary>Entries were applied, or the settings have changed.</summary>
    public void OnChanged(bool hasTtl)
    {
        if (hasTtl && partition.HighWatermark > _lastCommit.End)
        {
            if (Now > _lastCommit.At)
            {
                _commits.Add(_lastCommit.End, _lastCommit.At);
                _commits.TrimTo(partition.StartOffset);
                _lastCommit.At = Now + CommitTimeStepMs;
            }

            _lastCommit.End = partition.HighWatermark;
        }

        CallAt(0);
    }

    /// <summary>The offset below which a subscription's records have outlived its TTL; 0 without one.</summary>
    public long TtlEnd(SubscriptionInfo subscription)
    {
        if (subscription.Settings.Policy.TtlMs is not { } ttl)
        {
            return 0;
        }

        var cutoff = Excess.CutoffOf(ttl, Now);
        var aged = partition.Ages.SkipOlder(
            Queues.QueueOf(subscription).LowWatermark, Excess.CutoffOf(ttl, partition.ConfirmedNow));
        var end = _commits.SkipOlder(aged, cutoff, Now);
        return _lastCommit.At < cutoff ? Math.Max(end, _lastCommit.End) : end;
    }

    /// <summary>Adds the changes that discard what has expired, and schedules the next sweep.</summary>
    public void Sweep(List<QueueChange> changes)
    {
        if (partition.Address.ServedSubscriptions.IsEmpty || partition.Replica.Services.FeatureLevel() < FeatureLevel.Gateways)
        {
            return;
        }

        AdvanceIndex();
        CallAt(_index.Expired.Count > 0 ? 0 : _index.NextDue);
        foreach (var subscription in partition.Address.ServedSubscriptions)
        {
            var (queue, end) = (Queues.QueueOf(subscription), partition.StableOffset);
            var (first, ttlEnd) = (queue.LowWatermark, Math.Min(end, TtlEnd(subscription)));
            var outlived = Outlived(subscription, first, ttlEnd);
            var expired = outlived.Concat(OffsetRanges.Except(_index.Expired.RangesIn(first, end), outlived)).Order();
            if (ttlEnd > first || _index.Expired.FirstFrom(first) < end)
            {
                var lapsed = queue.Runs.InDueOrder(RunState.Leased).TakeWhile(run => run.At <= partition.ConfirmedNow)
                    .Select(static run => (run.First, run.End));
                var heldOrDone = OffsetRanges.Except(OffsetRanges.Except([(0, end)], Queues.WaitingRanges(subscription, end)), lapsed.Order());
                var discarded = OffsetRanges.Except(expired, heldOrDone);
                Queues.AddDiscard(subscription, discarded, DiscardReason.Expired, changes);
            }

            CallAt(subscription.Settings.Policy.TtlMs is not null && first < end ? 0 : long.MaxValue);
        }
    }

    /// <summary>Whether waiting records below an offset have expired, or may have.</summary>
    /// <param name="includesLater">Whether records count that will expire later.</param>
    public bool HasExpired(SubscriptionInfo subscription, long end, bool includesLater)
    {
        AdvanceIndex();
        var waiting = Queues.WaitingRanges(subscription, end);
        if (IsBehind || OffsetRanges.Intersect(waiting, _index.Expired.Ranges).Any())
        {
            return true;
        }

        return includesLater
            ? subscription.Settings.Policy.TtlMs is not null || _index.NextDue != long.MaxValue
            : OffsetRanges.Intersect(waiting, Outlived(subscription, 0, TtlEnd(subscription))).Any();
    }

    /// <summary>Schedules a sweep on the leader. Timers fire once a second, so 0 means within a second.</summary>
    public void CallAt(long unixMilliseconds)
    {
        if (unixMilliseconds != long.MaxValue && partition.Replica.Leads)
        {
            partition.Replica.CallAt(Now + Math.Max(1, unixMilliseconds - partition.ConfirmedNow));
        }
    }

    [MemberNotNull(nameof(_index))]
    private void AdvanceIndex()
    {
        _index = _index is not null && _index.Table == Queues.Table ? _index : new ExpiryIndex(partition);
        _index.Advance();
    }

    /// <summary>The records below the TTL's end, except delayed ones whose TTL started later.</summary>
    private List<(long First, long End)> Outlived(SubscriptionInfo subscription, long first, long ttlEnd)
    {
        IEnumerable<(long First, long End)> younger = [];
        if (Queues.DueTtlOf(subscription) is > 0 and var ttl)
        {
            // The index of delays keeps the later time of a record that was rescheduled to an earlier one.
            var cutoff = Excess.CutoffOf(ttl, partition.ConfirmedNow);
            var advanced = Queues.Table.Delays?.DueBefore(first, ttlEnd, cutoff) ?? [];
            younger = OffsetRanges.Except(partition.Delays.DueSince(first, ttlEnd, cutoff), advanced);
        }

        return [.. OffsetRanges.Except([(0, ttlEnd)], younger)];
    }
}
