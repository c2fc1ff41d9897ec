using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// The coordinators that this broker has replicas of, for those who look from outside their shards. Safe to use from any thread.
/// </summary>
internal sealed class CoordinatorTable
{
    private readonly ConcurrentDictionary<GroupId, CoordinatorFigures> _coordinators = new();

    /// <summary>What those count that this broker leads.</summary>
    public CoordinatorFigures Led => _coordinators.Values.Aggregate(
        default(CoordinatorFigures),
        static (left, right) => new(left.Groups + right.Groups, left.Members + right.Members));

    /// <summary>A coordinator has started, or counts something else now; nothing while this broker does not lead it.</summary>
    public void Set(GroupId coordinator, CoordinatorFigures figures) => _coordinators[coordinator] = figures;

    public void Forget(GroupId coordinator) => _coordinators.TryRemove(coordinator, out _);

    /// <summary>The metadata has changed: each is told on its shard.</summary>
    public void OnMetadata(IShards shards)
    {
        foreach (var coordinator in _coordinators.Keys)
        {
            shards.Post(coordinator, new MetadataWork(coordinator));
        }
    }

    private sealed class MetadataWork(GroupId coordinator) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(coordinator) is { IsStopped: false, Machine: GroupCoordinator machine } replica)
            {
                shard.Touch(replica);
                machine.OnMetadata();
            }
        }
    }
}
