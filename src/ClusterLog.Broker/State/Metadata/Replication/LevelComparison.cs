using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>What a peer of the cluster knows of the feature level, beside what this broker knows. Pure.</summary>
internal static class LevelComparison
{
    /// <summary>
    /// Why this broker cannot go on, or null. What others know it must be able to follow; and where it has applied the entry
    /// that raised the level, it must know as much. A version that knows no levels would have passed over that entry: what it
    /// wrote here since is not what the others hold.
    /// </summary>
    public static FeatureLevelException? Refuse(PeerHello peer, MetadataSnapshot own)
    {
        if (!FeatureLevel.Spoken.Contains(peer.ClusterLevel))
        {
            return MetadataSnapshotCodec.NotSpoken(peer.ClusterLevel);
        }

        return peer.ClusterLevel > own.FeatureLevel && own.Version >= peer.ClusterLevelSince
            ? new FeatureLevelException(
                $"Broker {peer.BrokerId} reports feature level {peer.ClusterLevel} since metadata entry "
                + $"{peer.ClusterLevelSince}, but this broker has level {own.FeatureLevel} at entry {own.Version}: an "
                + "earlier version has run on its data directory since then. Start it with an empty data directory")
            : null;
    }
}
