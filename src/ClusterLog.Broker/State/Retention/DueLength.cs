using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Measures an AMQP queue against its length limits as RabbitMQ does: only messages that are due count, and only their
/// bodies. What is not known yet does not count. This reads the log, so callers ask only when their cheap estimate has
/// reached a limit. Runs on the leader's shard.
/// </summary>
internal sealed class DueLength(IRetentionHost partition)
{
    private BodySizes? _sizes;

    /// <summary>Whether the queue refuses messages. Uncommitted ones count.</summary>
    public bool IsFull(SubscriptionInfo queue, DepthLimits limits)
    {
        var due = FindDue(queue, partition.Replica.Log.NextOffset);
        return (limits.Records != DepthLimits.Unlimited && Count(due) >= limits.Records)
            || PassBytes(due, limits.Bytes) > 0;
    }

    /// <summary>The offset below which due messages exceed a limit; 0 if none does.</summary>
    public long PassExcess(SubscriptionInfo queue)
    {
        var (limits, due) = (queue.Settings.Depth, FindDue(queue, partition.StableOffset));
        return Math.Max(PassRecords(due, limits.Records), PassBytes(due, limits.Bytes));
    }

    private long Count(List<(long First, long End)> ranges) =>
        ranges.Sum(range => partition.Records.Count(range.First, range.End));

    private long PassRecords(List<(long First, long End)> ranges, long limit) =>
        limit == DepthLimits.Unlimited ? 0 : Pass(ranges, limit, partition.Records.Count);

    private long PassBytes(List<(long First, long End)> ranges, long limit)
    {
        if (limit == DepthLimits.Unlimited)
        {
            return 0;
        }

        if (_sizes is null || _sizes.Term != partition.Replica.Term)
        {
            _sizes = new BodySizes(partition);
        }

        _sizes.Update(limit);
        return Pass(ranges, limit, _sizes.Within);
    }

    private static long Pass(List<(long First, long End)> ranges, long limit, Func<long, long, long> measure) =>
        RecordEstimator.PassExcess(Enumerable.Reverse(ranges), limit, measure);

    private List<(long First, long End)> FindDue(SubscriptionInfo queue, long end)
    {
        var (replica, committed, later) = (partition.Replica, partition.HighWatermark, partition.UnixNow + 1);
        var first = partition.Queues.WaitingOf(queue, end).First;
        var delayed = partition.Delays.DueSince(first, Math.Min(end, committed), later);
        List<LogEntry> entries = [];
        if (end > committed && replica.Log.TryReadFrom(committed, replica.Log.LastIndex, int.MaxValue, entries))
        {
            var uncommitted = new DelayedRanges();
            entries.ForEach(uncommitted.Add);
            delayed = delayed.Concat(uncommitted.DueSince(committed, end, later));
        }

        return [.. OffsetRanges.Except(partition.Queues.WaitingRanges(queue, end), delayed)];
    }
}
