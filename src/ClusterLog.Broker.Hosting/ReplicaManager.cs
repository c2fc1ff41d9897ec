using System.Collections.Concurrent;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>
/// Keeps this broker's replicas as the metadata says: starts those that it is to hold, tells them whom else their groups
/// are to have, lets those go that have moved away, removes those whose topic is gone. Told of every snapshot by the
/// metadata group's shard, one after the other.
/// </summary>
internal sealed partial class ReplicaManager
{
    private readonly int _broker;
    private readonly StorageSet _storage;
    private readonly IShards _shards;
    private readonly Func<GroupId, Random> _randomOf;
    private readonly ILogger _logger;
    private readonly Dictionary<GroupId, Held> _started = [];
    private readonly HashSet<GroupId> _recovered;

    private readonly ConcurrentDictionary<GroupId, string> _lost = new();

    // What is to be started once storage has made a damaged log anew, or deleted what an earlier replica left.
    private readonly ConcurrentDictionary<GroupId, StartWork> _waiting = new();

    // The last snapshot, if it left no replica waiting for current metadata. Only what has changed since needs a look.
    private MetadataSnapshot? _settled;
    private volatile LeaderRacks _leaderRacks = new(MetadataSnapshot.Empty.Brokers);

    /// <param name="randomOf">Gives a group's core its source of randomness, which other groups of its shard may share.</param>
    public ReplicaManager(
        int broker, StorageSet storage, IShards shards, Func<GroupId, Random> randomOf, ILogger logger)
    {
        _broker = broker;
        _storage = storage;
        _shards = shards;
        _randomOf = randomOf;
        _logger = logger;
        _recovered = [.. storage.RecoveredGroups.Where(group => group != GroupId.Metadata)];
    }

    /// <summary>Told of replicas that have lost what they had promised; none are told of unless set.</summary>
    public Action<GroupId, ReplicaId, string> OnLost { get; init; } = static (_, _, _) => { };

    /// <summary>Whether the metadata is of today: what the disk gave back may be older, and show groups deleted since.</summary>
    public Func<bool> IsCurrent { get; init; } = static () => true;

    /// <summary>Makes the state machine of a replica that is about to start. Any shard's thread.</summary>
    public required Func<PartitionInfo, IPartitionMachine> MachineOf { get; init; }

    /// <summary>Partitions whose only replica was here, and is lost. Any thread.</summary>
    public IReadOnlyCollection<string> Lost => [.. _lost.Values];

    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        _leaderRacks = new(snapshot.Brokers);
        ForgetLost(snapshot);
        var isCurrent = IsCurrent();
        var changed = isCurrent && _settled is not null
            ? snapshot.ByGroup.ChangesSince(_settled.ByGroup).Select(static change => change.Key).Order().ToArray()
            : null;
        _settled = null;
        FollowStarted(snapshot, changed ?? [.. _started.Keys], isCurrent);

        // Until the cluster knows this directory, which is an early entry of every log that places something on it,
        // nobody can tell which replicas belong to it.
        if (snapshot.Brokers.TryGetValue(_broker, out var self) && self.DirectoryId == _storage.DirectoryId)
        {
            StartPlaced(snapshot, changed ?? snapshot.ByGroup.Keys, self.DirectorySince, isCurrent);
            if (isCurrent)
            {
                RemoveMoved(snapshot);
                _settled = snapshot;
            }
        }

        RemoveLeftovers(snapshot);
    }

    private void StartPlaced(
        MetadataSnapshot snapshot, IEnumerable<GroupId> groups, LogIndex directorySince, bool isCurrent)
    {
        foreach (var partition in groups.Select(snapshot.ByGroup.GetValueOrDefault).OfType<PartitionInfo>())
        {
            // After a start the metadata is gone through again from its beginning: what the disk knows to be removed was
            // deleted further on. As of today, it was removed since it had come back in another directory.
            if (!_started.ContainsKey(partition.Group) && (isCurrent || !_storage.IsRemoved(partition.Group)))
            {
                // One that is leaving may be needed by its group for that.
                var replica = partition.RunningOn(_broker);
                if (!replica.IsNone)
                {
                    StartPlaced(partition, replica, directorySince, isCurrent);
                }
            }
        }
    }

    /// <summary>
    /// A replica of which the disk holds nothing waits until it is sure that it is still to be here: its topic may have been deleted,
    /// or it may have left. One whose identity is known to be lost says so at once.
    /// </summary>
    private void StartPlaced(PartitionInfo partition, ReplicaId replica, LogIndex directorySince, bool isCurrent)
    {
        var group = partition.Group;
        if (isCurrent || !_storage.IsBlank(group) || _storage.HasLostIdentity(group))
        {
            Start(partition, replica, directorySince, isCurrent);
        }
    }

    private void Start(PartitionInfo info, ReplicaId replica, LogIndex directorySince, bool isCurrent)
    {
        _recovered.Remove(info.Group);
        _started.Add(info.Group, new Held(info, replica, isCurrent));
        _shards.Post(info.Group, new StartWork(this, info, replica, directorySince, isCurrent));
    }

    /// <summary>A running replica has met damage, and has stopped.</summary>
    public void OnDamaged(Replica replica, string damage)
    {
        if (replica.Machine is IPartitionMachine partition)
        {
            Lose(partition.Address, replica.Identity, damage);
        }
    }

    /// <summary>What was deleted, or is held elsewhere by now, is missed no more.</summary>
    private void ForgetLost(MetadataSnapshot snapshot)
    {
        foreach (var group in _lost.Keys)
        {
            if (!snapshot.ByGroup.TryGetValue(group, out var partition) || partition.ReplicaOn(_broker).IsNone)
            {
                _lost.TryRemove(group, out _);
            }
        }
    }

    private void FollowStarted(MetadataSnapshot snapshot, GroupId[] groups, bool isCurrent)
    {
        foreach (var group in groups.Where(_started.ContainsKey))
        {
            var held = _started[group];
            if (!snapshot.ByGroup.TryGetValue(group, out var partition))
            {
                _started.Remove(group);
                _logger.ReplicaRemoved(group, held.Info.ToString());
                _shards.Post(group, new RemoveWork(this, group));
            }
            else if (!ReferenceEquals(partition, held.Info) || (isCurrent && !held.IsFollowed))
            {
                Follow(snapshot, held, partition, isCurrent);
            }
        }
    }

    private void Follow(MetadataSnapshot snapshot, Held held, PartitionInfo partition, bool isCurrent)
    {
        var placed = partition.RunningOn(_broker);
        if (placed != held.Replica && !placed.IsNone)
        {
            // Another has taken its place, and starts over what it leaves.
            _started.Remove(partition.Group);
            _logger.ReplicaMovedAway(held.Replica, partition.Group, partition.ToString());
            _shards.Post(partition.Group, new StopWork(partition.Group));
            return;
        }

        if (placed.IsNone && isCurrent)
        {
            _started.Remove(partition.Group);
            var mayHaveDiverged = DivergenceMark.HasDiverged(snapshot, partition);
            _shards.Post(partition.Group, new LeaveWork(this, partition.Group, mayHaveDiverged));
            return;
        }

        // What the metadata said some time ago, as it is gone through after a start, is nobody's wish any more.
        _started[partition.Group] = held with { Info = partition, IsFollowed = isCurrent };
        if (isCurrent)
        {
            _shards.Post(partition.Group, new FollowWork(this, partition));
        }
    }

    /// <summary>
    /// Groups found on disk whose topic was deleted while this broker was away. Ids are never used twice, so an id
    /// that was given out and that no partition has is that of a deleted one; any other is not known yet, and stays.
    /// </summary>
    private void RemoveLeftovers(MetadataSnapshot snapshot)
    {
        foreach (var group in _recovered.ToArray())
        {
            if (group.CompareTo(snapshot.NextGroupId) < 0 && !snapshot.ByGroup.ContainsKey(group))
            {
                _recovered.Remove(group);
                _logger.ReplicaRemoved(group, GroupNames.ByDirectory(group));
                _storage.Remove(group);
            }
        }
    }

    /// <summary>Groups found on disk that were moved to other brokers while this one was away.</summary>
    private void RemoveMoved(MetadataSnapshot snapshot)
    {
        foreach (var group in _recovered.ToArray())
        {
            if (snapshot.ByGroup.TryGetValue(group, out var partition) && partition.RunningOn(_broker).IsNone)
            {
                _recovered.Remove(group);
                _logger.ReplicaLeftBehind(group, partition.ToString());
                _storage.Remove(group, DivergenceMark.HasDiverged(snapshot, partition));
            }
        }
    }

    /// <summary>What was started, its partition, and whether it was told of that as of today.</summary>
    private sealed record Held(PartitionInfo Info, ReplicaId Replica, bool IsFollowed);
}
