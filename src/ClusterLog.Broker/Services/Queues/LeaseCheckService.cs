using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Tells a consumer which of its leases have ended, perhaps through another connection or broker.</summary>
internal sealed class LeaseCheckService(ClientServices services)
{
    /// <returns>The indexes of the leases that have ended.</returns>
    public async Task<int[]> FindEndedAsync(
        ServiceRequest request, string subscription, PartitionKey target, IReadOnlyList<CheckedLease> leases)
    {
        request.Access.Queue(subscription, target.Topic);
        var found = SubscribedPartition.Find(services, subscription, target.Topic, target.Partition, writes: false);
        if (target.TopicId != found.TopicId)
        {
            return [.. Enumerable.Range(0, leases.Count)];
        }

        var items = found.FromClient(
            [.. leases.Select(static one => new SettledItem(one.Offset, 1, one.Token, SettleVerb.Extend, 0, ""))]);
        var group = found.Partition.Group;
        var ended = await services.Shards.AskAsync(group, shard => PartitionQueues.LedOn(shard, group) is { } queues
            ? FindEnded(queues.QueueOf(found.Subscription), items)
            : null);
        return ended ?? throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {found.Partition}.")
        {
            Leader = services.Leaders.LeaderOf(group),
        };
    }

    private int[] FindEnded(PartitionQueue queue, IReadOnlyList<SettledItem> items)
    {
        var (now, runs) = (services.Clock.EarliestMs, new List<QueueRun>());
        return [.. Enumerable.Range(0, items.Count).Where(i => !IsHeld(items[i]))];

        bool IsHeld(SettledItem item)
        {
            runs.Clear();
            queue.Runs.Peek(item.Offset, item.Offset + 1, runs);
            return runs is [{ State: RunState.Leased } run] && run.Token == item.Token && run.At > now;
        }
    }
}
