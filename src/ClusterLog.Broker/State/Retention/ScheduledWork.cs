using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Finds the records that limits must spare: those that are delayed, leased, in retry backoff, redriven, or about to be dead-lettered.
/// They age from when they are due. Size limits do not spare a first lease.
/// Results are ascending offset ranges. Runs on the leader's shard.
/// </summary>
internal static class ScheduledWork
{
    /// <summary>How long size limits spare a record after it is due. It is the oldest by then, and would go before a worker got it.</summary>
    public const long SizeGraceMilliseconds = 300_000;

    /// <summary>With more ranges than this, limits are enforced once a second instead of after each commit.</summary>
    public const int RangesPerCommitMax = 256;

    /// <summary>With <c>failures.max=0</c> only a limit ends a record's retries, so only this many are spared.</summary>
    public const int UnlimitedRetriesSpared = 5;

    private enum Rule
    {
        DeleteBySize,
        DeleteByAge,
        BlockByAge,
    }

    /// <summary>The records of an excess, from an offset on, that must not be deleted.</summary>
    /// <param name="subscription">Whose limit it is; zero for the topic's.</param>
    public static List<(long First, long End)> FindSpared(IRetentionHost partition, LogIndex subscription, long first, Excess excess)
    {
        var sizeCutoff = Math.Max(excess.Cutoff, partition.ConfirmedNow - SizeGraceMilliseconds);
        return
        [
            .. Find(partition, subscription, first, excess.BySize, sizeCutoff, Rule.DeleteBySize),
            .. Find(partition, subscription, Math.Max(first, excess.BySize), excess.ByAge, excess.Cutoff, Rule.DeleteByAge),
        ];
    }

    /// <summary>The records of a range that must not block producers by their age.</summary>
    /// <inheritdoc cref="FindSpared"/>
    public static IEnumerable<(long First, long End)> FindNotOverdue(
        IRetentionHost partition, LogIndex subscription, long first, long end, long cutoff) =>
        Find(partition, subscription, first, end, cutoff, Rule.BlockByAge);

    /// <summary>The lowest offset whose dead letter is not stored yet; <see cref="long.MaxValue"/> for none.</summary>
    /// <remarks>Any replica can tell.</remarks>
    public static long FirstDeadOffset(IRetentionHost partition) => partition.OpenQueues
        .Where(static queue => queue.Runs.Dead > 0)
        .Select(static queue => queue.Runs.InOrder.First(static run => run.State == RunState.Dead).First)
        .DefaultIfEmpty(long.MaxValue)
        .Min();

    /// <summary>The records that are deleted, or that every subscription is done with.</summary>
    public static IEnumerable<(long First, long End)> FindDone(IRetentionHost partition) => partition.Address.ServedSubscriptions.IsEmpty
        ? partition.Freed.Ranges
        : partition.Queues.FindDoneBehind().Append((-1, partition.Queues.DoneTo)).Concat(partition.Freed.Ranges).Order();

    private static IEnumerable<(long First, long End)> Find(
        IRetentionHost partition, LogIndex subscription, long first, long end, long cutoff, Rule rule)
    {
        if (first >= end || partition.Address.Config.RefuseQueues() is not null)
        {
            return [];
        }

        var (isOfTopic, isForDeletion, now) =
            (subscription == LogIndex.Zero, rule != Rule.BlockByAge, partition.ConfirmedNow);
        List<(long First, long End)> found = [.. partition.Delays.DueSince(first, end, cutoff)];
        if (found.Count > 0)
        {
            found = [.. OffsetRanges.Except(found, isOfTopic && isForDeletion ? FindDone(partition) : partition.Freed.Ranges)];
        }

        foreach (var queue in partition.OpenQueues.Where(queue => isOfTopic || queue.Subscription == subscription))
        {
            var retriesForever = isForDeletion && partition.Address.FindSubscription(queue.Subscription)?.Settings.FailuresMax == 0;
            List<QueueRun> runs = [];
            queue.Runs.Peek(first, end, runs);
            found.AddRange(runs.Where(run => IsScheduled(run, retriesForever)).Select(static run => (run.First, run.End)));
        }

        return OffsetRanges.Intersect([(first, end)], found.Order());

        bool IsScheduled(QueueRun run, bool retriesForever) => run.State switch
        {
            RunState.Dead => true,
            RunState.Parked => !isForDeletion,
            _ when retriesForever && run.Failures > UnlimitedRetriesSpared => false,

            // A redriven record has no time: it is spared until a worker takes it.
            _ when run.At is 0 or QueueRun.RedrivenAt => true,
            _ when rule == Rule.DeleteBySize && run.Failures == 0 => run.State == RunState.Waiting && run.At > now,
            _ => run.At >= cutoff,
        };
    }
}
