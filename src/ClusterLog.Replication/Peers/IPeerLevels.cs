using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>The part of the mesh that raising the cluster's feature level needs.</summary>
internal interface IPeerLevels
{
    /// <summary>The levels in a peer's greeting; null if it is not connected.</summary>
    FeatureLevels? LevelsOf(ReplicaId peer);

    /// <summary>From now on, refuses peers that do not support this level.</summary>
    void RequireLevel(int level);
}
