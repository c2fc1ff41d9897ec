using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Invariants;

/// <summary>
/// Looks at leaders of partitions whose subscriptions limit how much may wait: none takes a batch while as many records wait as may.
/// Those that come again do not count here, nor does a queue that has gone back: that may have been after the batch was taken.
/// </summary>
internal sealed class DepthObserver : IObserver
{
    private readonly Dictionary<Replica, (Term Term, PartitionInfo Address, long End, long Next)> _led = [];
    private readonly List<LogEntry> _last = [];

    /// <inheritdoc/>
    public void OnStep(SimulatedBroker broker)
    {
        foreach (var replica in broker.ReplicaList)
        {
            if (replica is { IsReadyToServe: true, Machine: Partition partition } && partition.Address.Subscriptions.Any(Guards))
            {
                Look(replica, partition);
            }
        }
    }

    private static bool Guards(SubscriptionInfo subscription) => subscription.Settings.Depth.Guards;

    private void Look(Replica replica, Partition partition)
    {
        var next = partition.Queues.Table.Queues.Sum(static queue => queue.Next);
        var now = (replica.Term, partition.Address, End: replica.Log.NextOffset, Next: next);
        if (_led.TryGetValue(replica, out var before)
            && before.Term == now.Term
            && ReferenceEquals(before.Address, now.Address)
            && before.End < now.End
            && before.Next <= now.Next)
        {
            _last.Clear();
            replica.Log.TryReadFrom(now.End - 1, replica.Log.LastIndex, 1, _last);
            foreach (var subscription in partition.Address.Subscriptions.Where(Guards))
            {
                Check(partition, subscription, _last[0]);
            }
        }

        _led[replica] = now;
    }

    private static void Check(Partition partition, SubscriptionInfo subscription, LogEntry last)
    {
        var waiting = partition.Queues.WaitingOf(subscription, last.BaseOffset).Count
            - (partition.Queues.Table.Find(subscription.Id)?.Runs.Waiting ?? 0);
        if (waiting >= subscription.Settings.Depth.Records)
        {
            throw new ViolationException(
                nameof(Invariant.DepthHolds),
                $"{partition.Address} took offset {last.BaseOffset} in, and {waiting} records waited for '{subscription.Name}', which "
                + $"may have {subscription.Settings.Depth.Records}");
        }
    }
}
