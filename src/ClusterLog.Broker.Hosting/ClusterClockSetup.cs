using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting;

/// <summary>Reads from the mesh and the metadata whose clocks count.</summary>
internal static class ClusterClockSetup
{
    /// <summary>
    /// A founder knows of no other member until it has replayed its metadata, but then it cannot lead alone.
    /// </summary>
    public static bool IsOnlyBroker(PeerMesh mesh, MetadataGroup metadata) =>
        mesh.Membership.Members.Count == 1 && metadata.IsLeader;

    public static ClockVoters Voters(int self, PeerMesh mesh, MetadataGroup metadata)
    {
        // A broker that a recovery left out stays in the mesh until it is replaced.
        var snapshot = metadata.Snapshot;
        var lost = snapshot.Recoveries.SelectMany(static recovery => recovery.Lost)
            .Select(static broker => broker.BrokerId)
            .Where(broker => !snapshot.Brokers.ContainsKey(broker));
        var others = mesh.Membership.Members.Keys.Except(lost).Where(broker => broker != self).ToList();
        var byVersion = others.ToLookup(peer => mesh.LevelsOf(new ReplicaId(peer))?.Contains(FeatureLevel.Resilience));
        return new(others.Count + 1, [.. byVersion[true]], byVersion[false].Count(), metadata.IsLeader);
    }
}
