using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Decides whether a <c>depth.age</c> that rejects or holds batches is exceeded. Owned by the group's shard.</summary>
/// <param name="subscription">Whose limit it is; null for the topic's.</param>
internal sealed class AgeLimit(IRetentionHost partition, SubscriptionInfo? subscription, long limitMs)
{
    /// <summary>How long a result is reused. It is needed for every batch, and takes a pass over all scheduled work.</summary>
    private const long CacheMilliseconds = 1_000;

    private (bool IsExceeded, LogIndex Applied, long Until) _cached = (false, default, long.MinValue);

    /// <param name="first">The lowest offset that counts against the limit.</param>
    /// <param name="unixNow">The leader's time.</param>
    public bool IsExceeded(long first, long unixNow)
    {
        var (ages, replica, cutoff) = (partition.Ages, partition.Replica, Excess.CutoffOf(limitMs, unixNow));
        if (replica.NowMilliseconds < _cached.Until && (!_cached.IsExceeded || _cached.Applied == replica.Applied))
        {
            return _cached.IsExceeded;
        }

        var end = ages.IsTracking ? ages.SkipAppendedBefore(first, cutoff) : ages.SkipOlder(first, cutoff);
        if (end <= first)
        {
            return false;
        }

        var exempt = ScheduledWork.FindNotOverdue(partition, subscription?.Id ?? LogIndex.Zero, first, end, cutoff);
        var overdue = OffsetRanges.Except(FindCounted(first, end), exempt);
        var isExceeded = overdue.Any(range => partition.Records.Count(range.First, range.End) > 0);
        _cached = (isExceeded, replica.Applied, replica.NowMilliseconds + CacheMilliseconds);
        return _cached.IsExceeded;
    }

    private IEnumerable<(long First, long End)> FindCounted(long first, long end) =>
        subscription is not null ? partition.Queues.WaitingRanges(subscription, end)
        : end <= partition.ExpiredTo ? []
        : OffsetRanges.Except(
            [(Math.Max(first, partition.ExpiredTo), end)],
            partition.Address.Config.DeletesAcked ? ScheduledWork.FindDone(partition) : partition.Freed.Ranges);
}
