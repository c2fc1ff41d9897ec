using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Hosting;

/// <content>What is done to replicas, on their shards.</content>
internal sealed partial class ReplicaManager
{
    /// <summary>A replica must never speak again; who asks for another in its place is told.</summary>
    private void Lose(PartitionInfo info, ReplicaId identity, string reason)
    {
        if (info.Replicas.Length == 1 && !info.Leaving.Contains(identity))
        {
            // Another would find nobody to fill itself from.
            _lost[info.Group] = info.ToString();
            _logger.OnlyReplicaLost(identity, info.ToString(), info.Group, reason);
        }
        else
        {
            OnLost(info.Group, identity, reason);
        }
    }

    private static void Stop(Shard shard, Replica? replica)
    {
        if (replica is { IsStopped: false })
        {
            // A quiet group would not notice: its members rely on being told.
            replica.Stop("a new replica on this broker replaced it");
            shard.Announce(new(replica.Group, replica.Term, ReplicaId.None));
        }
    }

    /// <summary>
    /// Has a damaged log made anew. What is to be started over it may change meanwhile: then the last one asked for is.
    /// </summary>
    private void Reopen(StartWork start, GroupId group, StorageSet storage)
    {
        if (_waiting.TryAdd(group, start))
        {
            storage.Reopen(group, log => _shards.Post(group, new ReopenedWork(this, group, log)));
        }
        else
        {
            _waiting[group] = start;
        }
    }

    /// <summary>What an earlier replica left here is still being deleted: another begins after that.</summary>
    private void StartAfterDeletion(StartWork start, GroupId group, StorageSet storage)
    {
        if (_waiting.TryAdd(group, start))
        {
            storage.WhenDeleted(group, () => _shards.Post(group, new DeletedWork(this, group)));
        }
        else
        {
            _waiting[group] = start;
        }
    }

    private sealed class StartWork(
        ReplicaManager manager, PartitionInfo info, ReplicaId identity, LogIndex directorySince, bool isCurrent) : IShardWork
    {
        /// <inheritdoc/>
        public bool IsLong => true;

        /// <summary>The same replica, of a partition that has changed meanwhile.</summary>
        public StartWork With(PartitionInfo partition) => new(manager, partition, identity, directorySince, isCurrent: true);

        public void Run(Shard shard)
        {
            var storage = shard.Services.Storage;
            var departed = shard.Find(info.Group);
            if (WhyLost(storage, departed) is { } reason)
            {
                manager.Lose(info, identity, reason);
                return;
            }

            // The metadata is gone through again from an early state: what the disk holds is a later replica's, which the
            // metadata will come to, and must not speak in the name of one that has left.
            if (departed is null && storage.IncarnationOf(info.Group) > identity.Incarnation)
            {
                manager._logger.ReplicaSucceeded(identity, info.Group, info.ToString());
                return;
            }

            Stop(shard, departed);

            // A replica that comes back as another begins anew over what the old one left.
            var isWhole = storage.HomeOf(info.Group) is not { Failure: not null };
            if (isWhole && MustBeginBlank(storage, departed?.Log))
            {
                manager._logger.HeadStartAbandoned(identity, info);
                storage.Discard(info.Group, departed?.Identity.Incarnation ?? 0, info.Dispute is not null);
            }

            var isQuarantined = isWhole && storage.IsQuarantined(info.Group);
            var log = isQuarantined ? null
                : isWhole && departed is not null && departed.Log.Storage == storage.HomeOf(info.Group) ? departed.Log
                : storage.TryOpenLog(info.Group);
            var waits = log is null && storage.IsRemoved(info.Group);
            if (departed is not null && (isQuarantined || log is not null || waits))
            {
                shard.Release(departed);
            }

            if (isQuarantined)
            {
                manager.Reopen(this, info.Group, storage);
            }
            else if (log is not null)
            {
                Open(shard, log);
            }
            else if (waits)
            {
                manager.StartAfterDeletion(this, info.Group, storage);
            }
        }

        public void Open(Shard shard, PartitionLog log)
        {
            manager._logger.ReplicaStarted(info.Topic, info.Partition, info.Group);
            var machine = manager.MachineOf(info);
            var replicas = manager._leaderRacks.Order(info);
            var random = manager._randomOf(info.Group);
            try
            {
                machine.Replica = new Replica(
                    shard, info.Group, identity, info.Founders, log, machine, random, replicas[0]);
            }
            catch (CorruptLogException damage)
            {
                shard.Services.Storage.Quarantine(info.Group, damage, identity.Incarnation);
                manager.Lose(info, identity, damage.Message);
                return;
            }

            shard.Add(machine.Replica);
            if (isCurrent)
            {
                machine.Replica.Assign(replicas, info.AssignedAt);
            }
        }

        /// <summary>
        /// Of a compacted partition, what another replica has left may hold records of keys whose marks of deletion are gone
        /// in the group by now, and would bring them back to life. What this replica has written itself it goes on from.
        /// </summary>
        private bool MustBeginBlank(StorageSet storage, PartitionLog? left)
        {
            var isLeft = left is not null
                ? left.LastIndex > LogIndex.Zero
                : storage.Holds(info.Group)
                    && (storage.HasLostIdentity(info.Group) || storage.IncarnationOf(info.Group) != identity.Incarnation);
            return info.Config.MayHaveCompacted && (isLeft || storage.IsQuarantined(info.Group));
        }

        /// <summary>Why the replica may have voted and acknowledged what it does not know any more; null if it has not.</summary>
        private string? WhyLost(StorageSet storage, Replica? departed)
        {
            var isOfEarlierDirectory = info.PlacedAt(identity) < directorySince;
            if (storage.HasLostIdentity(info.Group)
                && (identity.Incarnation <= storage.IncarnationOf(info.Group) || isOfEarlierDirectory))
            {
                return $"{storage.DamageOf(info.Group)}";
            }

            // The highest that may have spoken from what there is. A later one has, if at all, from what there was.
            var last = departed?.Identity.Incarnation ?? storage.IncarnationOf(info.Group);
            var isBlank = departed?.Log.IsBlank ?? storage.IsBlank(info.Group);

            // What a directory that failed holds is left to it while others go on. Where none does, the broker ends, and has it
            // all again at its next start.
            if (storage.Failure is null
                && storage.HomeOf(info.Group)?.Failure is { } failure
                && (departed is not null || !isBlank)
                && (identity.Incarnation <= last || isOfEarlierDirectory))
            {
                return failure.Message;
            }

            return isOfEarlierDirectory && (isBlank || last < identity.Incarnation)
                ? $"its data is missing: metadata entry {info.PlacedAt(identity)} assigned {info} to this broker "
                    + $"before its current data directories were registered at entry {directorySince}"
                : null;
        }
    }

    private sealed class ReopenedWork(ReplicaManager manager, GroupId group, PartitionLog log) : IShardWork
    {
        /// <inheritdoc/>
        public bool IsLong => true;

        public void Run(Shard shard)
        {
            if (!manager._waiting.TryRemove(group, out var start))
            {
                return;
            }

            if (shard.Services.Storage.IsRemoved(group))
            {
                // It has left and is to come back: this is not its log any more.
                start.Run(shard);
            }
            else
            {
                start.Open(shard, log);
            }
        }
    }

    private sealed class DeletedWork(ReplicaManager manager, GroupId group) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (manager._waiting.TryRemove(group, out var start))
            {
                start.Run(shard);
            }
        }
    }

    /// <summary>The partition is to have other replicas than before, or has another configuration.</summary>
    private sealed class FollowWork(ReplicaManager manager, PartitionInfo info) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(info.Group) is { Machine: IPartitionMachine partition } replica)
            {
                partition.Follow(info);
                replica.Assign(manager._leaderRacks.Order(info), info.AssignedAt);
            }
            else if (manager._waiting.TryGetValue(info.Group, out var start))
            {
                manager._waiting[info.Group] = start.With(info);
            }
        }
    }

    private sealed class StopWork(GroupId group) : IShardWork
    {
        public void Run(Shard shard) => Stop(shard, shard.Find(group));
    }

    /// <summary>The partition is held by others by now, who need nothing of what this broker has of it.</summary>
    private sealed class LeaveWork(ReplicaManager manager, GroupId group, bool mayHaveDiverged) : IShardWork
    {
        public void Run(Shard shard)
        {
            manager._waiting.TryRemove(group, out _);
            if (shard.Find(group) is { } replica)
            {
                replica.Leave();
                shard.Release(replica);
            }

            shard.Services.Storage.Remove(group, mayHaveDiverged);
        }
    }

    private sealed class RemoveWork(ReplicaManager manager, GroupId group) : IShardWork
    {
        public void Run(Shard shard)
        {
            manager._waiting.TryRemove(group, out _);
            if (shard.Find(group) is { } replica)
            {
                (replica.Machine as Partition)?.OnDeleted();
                shard.Remove(replica);
            }

            shard.Services.Storage.Remove(group);
        }
    }
}
