using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// On a partition's leader: says whether a queue still owes dead letters, and reports what is deleted with a queue.
/// Owned by the shard of the partition.
/// </summary>
internal sealed class OwedLetters(IQueueHost partition)
{
    // Where the log ended when this leader first served a retired queue. The next leader may find a later end, which
    // can only add letters.
    private readonly Dictionary<LogIndex, long> _ends = [];

    private PartitionQueues Queues => partition.Queues;

    /// <summary>The offset from which records are not a retired queue's: its topic may still take new ones.</summary>
    public long EndOf(SubscriptionInfo subscription)
    {
        if (!subscription.Settings.IsRetired || subscription.IsRetiredWithTopic)
        {
            return long.MaxValue;
        }

        _ends.TryAdd(subscription.Id, partition.Replica.Log.NextOffset);
        return _ends[subscription.Id];
    }

    /// <summary>Whether a queue has dead records, or records that are about to become dead letters.</summary>
    public bool AreAny(SubscriptionInfo subscription)
    {
        var runs = Queues.QueueOf(subscription).Runs;
        if (runs.Dead > 0 || subscription.Settings.Policy.DeadLettersDiscards is not true)
        {
            return runs.Dead > 0;
        }

        // Leases are being released, and the records of open transactions may still commit. Both can then expire.
        var end = Math.Min(EndOf(subscription), partition.Replica.Log.NextOffset);
        if (subscription.Settings.IsRetired && (runs.Leased > 0 || partition.StableOffset < end))
        {
            return true;
        }

        // Applications delay a message by letting it expire, so a rule that removes the queue must not end the wait.
        // On a shared topic, waiting would keep all later records on disk.
        var waitsForExpiry = subscription.IsRetiredWithTopic && subscription.Settings.RetiredBy != QueueEnd.Request;
        return Queues.Shedder.HasDiscards(subscription, end, waitsForExpiry);
    }

    public void OnLeaderChanged() => _ends.Clear();

    /// <summary>Counts and logs the unfinished records of a subscription that is gone, or whose topic is.</summary>
    public void ReportDeleted(SubscriptionInfo subscription)
    {
        _ends.Remove(subscription.Id);
        var isNoWork = subscription.IsOfLetters
            || subscription.Settings.SnapshotExpiresAt > 0
            || QueueNames.IsReader(subscription.Name, subscription.Topic);
        if (isNoWork || partition.Address.Config.IsReadOnly)
        {
            return;
        }

        var queue = Queues.QueueOf(subscription);
        var waiting = Queues.WaitingOf(subscription, Math.Max(queue.Next, partition.StableOffset)).Count;
        var unfinished = waiting + queue.Runs.Leased + queue.Runs.Dead + (queue.Pending?.Count ?? 0);
        if (unfinished > 0)
        {
            var host = partition.Replica.Host();
            host.Metrics.RecordsDiscarded(BrokerMetrics.QueueDeleted, unfinished);
            host.Logger.DeletedWithQueue(subscription.FormerName, unfinished, partition.Address, queue.Runs.Dead);
        }
    }
}
