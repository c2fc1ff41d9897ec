using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <content>What the leader does for cancelled and rescheduled records.</content>
internal sealed partial class PartitionQueues
{
    /// <summary>Tells the backlogs of an applied change. Dropping them would read the log again for each one.</summary>
    private void OnDelayChanged(DelayChange change, DelayOutcome outcome)
    {
        if (outcome is not (DelayOutcome.Cancelled or DelayOutcome.Rescheduled))
        {
            return;
        }

        // A cancelled record counts against a depth limit until the sorter has passed it.
        foreach (var subscription in _partition.Address.ServedSubscriptions)
        {
            if (change.Cancels && IsServing && subscription.Settings.Depth.Guards)
            {
                Replica.Host().OnToSort(Replica.Group, subscription.Id);
            }
        }

        foreach (var (id, backlog) in _backlogs)
        {
            backlog.Delayed.Remove(change.Offset);
            if (Table.Find(id) is { } queue && queue.Aside.Contains(change.Offset))
            {
                // As the sorter would describe it.
                var isOfLetters = _partition.Address.FindSubscription(id) is { IsOfLetters: true };
                var priority = isOfLetters ? default : change.Priority;
                var key = backlog.Order == QueueOrder.Key ? change.Key : 0;
                backlog.Delayed.Add(new SortedRecord(change.Offset, change.DueAt, priority, key));
            }
        }
    }

    /// <inheritdoc cref="LeaseExpiry.Rescheduled"/>
    private OffsetSet? FindRescheduled(SubscriptionInfo subscription, IReadOnlyList<QueueLease> leases)
    {
        if (Table.Delays is not { } delays || DueTtlOf(subscription) is not (> 0 and var ttl))
        {
            return null;
        }

        var younger = new OffsetSet();
        foreach (var lease in leases)
        {
            foreach (var (first, end) in delays.DueSince(lease.First, lease.First + lease.Count, UnixNow - ttl))
            {
                younger.Add(first, end);
            }
        }

        return younger;
    }
}
