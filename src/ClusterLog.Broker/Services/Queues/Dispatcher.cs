using System.Collections.Concurrent;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Dispatch;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// What the receives of one subscription share on this broker: their number, and the choice of the partition to ask
/// first. Safe to use from any thread.
/// </summary>
internal sealed class Dispatcher(ClientServices services, string subscription)
{
    // Partitions that are known to have no priorities are not asked for their urgency.
    private readonly ConcurrentDictionary<GroupId, PriorityIndex> _priorities = new(concurrencyLevel: 1, capacity: 1);

    public ConsumerCount Consumers { get; } = new(services.Time);

    public ConsumerPriorities ConsumerPriorities { get; } = new(services.Time);

    /// <summary>Moves the partitions with the most urgent records to the front. Equal ones keep their order.</summary>
    public async ValueTask SortByUrgencyAsync(List<AskedPartition> partitions)
    {
        if (partitions.Count < 2)
        {
            return;
        }

        List<Task>? looks = null;
        var snapshot = services.Metadata.Snapshot;
        foreach (var asked in partitions)
        {
            asked.Urgency = 0;
            if (snapshot.FindPartition(asked.Topic, asked.Partition) is { } partition
                && _priorities.GetValueOrDefault(partition.Group) is not { IsUnused: true }
                && partition.FindServed(subscription) is { Settings.Order: QueueOrder.Strict } served)
            {
                (looks ??= []).Add(LookAsync(asked, partition.Group, served));
            }
        }

        if (looks is not null)
        {
            await Task.WhenAll(looks);
            Reorder(partitions);
        }
    }

    /// <summary>A partition has woken a receive alone for what it has: it is asked first, or wakes another.</summary>
    public void OnWoken(List<AskedPartition> partitions, GroupId group, bool goesOn)
    {
        if (!goesOn)
        {
            services.Shards.Post(group, new NudgeWork(group));
            return;
        }

        var first = partitions.FindIndex(asked => GroupOf(asked) == group);
        if (first > 0)
        {
            (partitions[0], partitions[first]) = (partitions[first], partitions[0]);
        }
    }

    private async Task LookAsync(AskedPartition asked, GroupId group, SubscriptionInfo served) =>
        asked.Urgency = await services.Shards.AskAsync(group, shard =>
        {
            if (PartitionQueues.LedOn(shard, group) is not { } queues)
            {
                return 0;
            }

            _priorities[group] = queues.Priorities;
            return queues.UrgencyOf(served, asked.AwaitedEnd);
        });

    private void Reorder(List<AskedPartition> partitions)
    {
        AskedPartition[] ordered = [.. partitions.OrderByDescending(static asked => asked.Urgency)];
        if (ordered[0] != partitions[0] && GroupOf(partitions[0]) is { } passed)
        {
            // It may have woken this receive, and no other.
            OnWoken(partitions, passed, goesOn: false);
        }

        partitions.Clear();
        partitions.AddRange(ordered);
    }

    private GroupId? GroupOf(AskedPartition asked) =>
        services.Metadata.Snapshot.FindPartition(asked.Topic, asked.Partition)?.Group;
}
