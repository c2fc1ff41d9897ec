using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>Opens the metadata replica, from which all others follow, and decides how a damaged replica is recovered.</summary>
/// <param name="fail">Stops the broker.</param>
internal sealed class ReplicaSupervisor(
    int brokerId,
    StorageSet storage,
    ShardSet shards,
    MetadataGroup metadata,
    ReplicaRepairer repairer,
    Func<GroupId, Random> randomOf,
    Func<PartitionInfo, IPartitionMachine> machineOf,
    Action<Exception> fail,
    ILoggerFactory loggers)
{
    private volatile ReplicaManager? _manager;

    /// <summary>Gets each metadata snapshot before the replica manager does, on the metadata's shard.</summary>
    public required Action<MetadataSnapshot> BeforeReplicasChange { get; init; }

    /// <summary>Called after the replica manager has posted the work for a snapshot.</summary>
    public required Action AfterReplicasChange { get; init; }

    /// <summary>Null until the metadata replica is opened.</summary>
    public ReplicaManager? Manager => _manager;

    /// <summary>Group 0 stands on every broker, from the first start on; all other groups follow from what it says.</summary>
    public Task<bool> OpenMetadataAsync(ReplicaId self, IReadOnlyList<int> founders)
    {
        var manager = _manager = new ReplicaManager(
            brokerId,
            storage,
            shards,
            randomOf,
            loggers.CreateLogger(LogCategories.ReplicaManager))
        {
            OnLost = repairer.OnLost,
            IsCurrent = () => metadata.IsCurrent,
            MachineOf = machineOf,
        };
        ReplicaId[] voters = [.. founders.Select(static founder => new ReplicaId(founder)).Order()];
        return shards.AskAsync(GroupId.Metadata, shard =>
        {
            // The scrub begins when the storage opens, so it can be here first.
            if (storage.HomeOf(GroupId.Metadata)?.Failure is null && storage.IsQuarantined(GroupId.Metadata))
            {
                throw RestartToRepair($"{storage.DamageOf(GroupId.Metadata)}");
            }

            var log = storage.TryOpenLog(GroupId.Metadata)
                ?? throw new IOException("No data directory is usable for the metadata log until the broker restarts.");
            var replica = new Replica(shard, GroupId.Metadata, self, voters, log, metadata, randomOf(GroupId.Metadata));
            shard.Add(replica);
            metadata.Attach(shards, replica, snapshot =>
            {
                BeforeReplicasChange(snapshot);
                manager.OnSnapshot(snapshot);
                AfterReplicasChange();
            });
            return true;
        });
    }

    /// <summary>
    /// A replica comes back as another while the broker goes on. That of the metadata, from which all else follows, does
    /// so by a restart of the broker, once that is sure to know of the damage.
    /// </summary>
    public void OnDamaged(Replica replica, string damage)
    {
        if (replica.Group == GroupId.Metadata)
        {
            storage.OnceQuarantineIsDurable(replica.Group, () => fail(RestartToRepair(damage)));
        }
        else
        {
            _manager?.OnDamaged(replica, damage);
        }
    }

    /// <summary>
    /// Without its metadata, a broker would serve by outdated topics and ACLs. A restart reopens the replica, in
    /// another directory if need be. If no directory is left, the storage failure ends the broker instead.
    /// </summary>
    public void OnMetadataFailed(Exception reason)
    {
        if (storage.Failure is null)
        {
            fail(RestartToRepair(reason.Message));
        }
    }

    /// <summary>
    /// A directory has failed, and others go on: what it held comes back there. Only the metadata says as whom, so where
    /// its replica has stopped too, that has to wait for the restart.
    /// </summary>
    public void OnDirectoryFailed(Replica replica, string reason)
    {
        if (storage.HomeOf(GroupId.Metadata)?.Failure is null)
        {
            _manager?.OnDamaged(replica, reason);
        }
    }

    private static RestartNeededException RestartToRepair(string damage) =>
        new($"Only a restart repairs the broker's replica of the metadata log: {damage}");
}
