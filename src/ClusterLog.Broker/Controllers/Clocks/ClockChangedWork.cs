using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// The cluster time has stepped or resumed. Leaders set their timers from the earlier time, so they check again.
/// </summary>
internal sealed class ClockChangedWork : IShardWork
{
    public void Run(Shard shard)
    {
        foreach (var replica in shard.Replicas.Where(static replica => replica is { Leads: true, IsStopped: false }))
        {
            (replica.Machine as GroupCoordinator)?.OnClockChanged();
            (replica.Machine as Partition)?.ExistingQueues?.OnMetadataChanged();
            replica.CallAt(replica.NowMilliseconds);
        }
    }
}
