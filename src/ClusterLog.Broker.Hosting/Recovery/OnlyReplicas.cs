using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>Keeps the <see cref="ReplicatedFile"/> of each directory current. Used on the metadata's shard.</summary>
internal sealed class OnlyReplicas(int broker, StorageSet storage)
{
    private readonly HashSet<GroupId> _groups = [];
    private MetadataSnapshot _followed = MetadataSnapshot.Empty;
    private bool? _saved;

    /// <summary>Call it with current metadata only, before new replicas start.</summary>
    public void Follow(MetadataSnapshot snapshot)
    {
        foreach (var (group, _, partition) in snapshot.ByGroup.ChangesSince(_followed.ByGroup))
        {
            if (partition is not null && IsOnlyHere(partition))
            {
                _groups.Add(group);
            }
            else
            {
                _groups.Remove(group);
            }
        }

        _followed = snapshot;

        // Below this level the broker can go back to a release that creates partitions without deleting the file.
        var isReplicated = _groups.Count == 0 && snapshot.FeatureLevel >= FeatureLevel.SafeRepair;
        if (_saved == isReplicated)
        {
            return;
        }

        _saved = isReplicated;
        foreach (var engine in storage.Engines.Where(static engine => engine.Failure is null))
        {
            try
            {
                ReplicatedFile.Set(engine.Disk, isReplicated);
            }
            catch (IOException)
            {
                // A full disk must not stop the broker. The next change of the metadata retries.
                _saved = null;
            }
        }
    }

    // Until a move ends, its new replicas may have nothing.
    private bool IsOnlyHere(PartitionInfo partition)
    {
        var isOnlySource = partition.IsMoving && partition.MovesFrom.Length == 1 && partition.MovesFrom[0] == broker;
        return isOnlySource || (partition.Replicas.Length == 1 && partition.Replicas[0].Value == broker);
    }
}
