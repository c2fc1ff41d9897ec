using System.Collections.Concurrent;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Limits a connection to one suspect per subscription, across partitions, for clients that do not isolate suspects themselves.
/// Thread safe.
/// </summary>
internal sealed class HeldSuspects
{
    private readonly ConcurrentDictionary<string, (SubscribedPartition Source, QueueLease Lease)> _held = new(1, 1, StringComparer.Ordinal);

    /// <summary>Records a leased suspect. False if a concurrent receive has got another one.</summary>
    public bool TryAdd(SubscribedPartition source, QueueLease lease) => _held.TryAdd(source.Subscription.Name, (source, lease));

    /// <summary>Whether the connection holds a suspect whose lease is neither settled nor expired.</summary>
    public async ValueTask<bool> HoldsAsync(string subscription, ClientServices services)
    {
        if (!_held.TryGetValue(subscription, out var held))
        {
            return false;
        }

        var now = services.Clock.EarliestMs;
        if (await IsLeasedAsync(services.Shards, held.Source.Partition.Group, held.Source.Subscription.Id, held.Lease, now))
        {
            return true;
        }

        _held.TryRemove(KeyValuePair.Create(subscription, held));
        return false;
    }

    private static Task<bool> IsLeasedAsync(IShards shards, GroupId group, LogIndex subscription, QueueLease lease, long now) =>
        shards.AskAsync(group, shard =>
        {
            List<QueueRun> runs = [];
            PartitionQueues.LedOn(shard, group)?.Table.Find(subscription)?.Runs.Peek(lease.First, lease.First + 1, runs);
            return runs is [{ State: RunState.Leased } run] && run.Token == lease.Token && run.At > now;
        });
}
