using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Whoever was woken for a record does not come for it: somebody else is to. Without this it would lie there until the next waiter's
/// time is up.
/// </summary>
/// <param name="group">The partition's group.</param>
internal sealed class NudgeWork(GroupId group) : IShardWork
{
    public void Run(Shard shard)
    {
        if (shard.Find(group) is { Machine: Partition partition })
        {
            partition.Queues.WakeReceivers();
        }
    }
}
