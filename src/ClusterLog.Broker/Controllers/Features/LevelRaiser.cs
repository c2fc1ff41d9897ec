using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Features;

/// <summary>
/// Where this broker leads the metadata, raises the cluster's feature level as soon as every broker speaks a higher one: by
/// its registration, and, where it is connected, by its greeting too. The two differ where a broker has gone back to an
/// earlier version and is about to say so. One that is not connected counts by its registration.
/// </summary>
internal sealed class LevelRaiser(
    PeerOptions options, IMetadataGroup group, MetadataService metadata, IPeerLevels mesh, ILogger logger)
{
    /// <summary>Looks once; true where the level has risen.</summary>
    /// <exception cref="BrokerException">Why it has not, though it could; it is to be looked at again.</exception>
    public async Task<bool> TryRaiseAsync(CancellationToken cancellationToken)
    {
        var before = group.Snapshot.FeatureLevel;
        if (Highest(group.Snapshot) is not { } level || level <= before)
        {
            return false;
        }

        // Nobody of an earlier version must be sent the command, which it cannot read: from here on it is not let in, and
        // then it is looked whether one has been let in before.
        mesh.RequireLevel(level);
        try
        {
            if (Highest(group.Snapshot) != level)
            {
                return false;
            }

            await metadata.ProposeAsync(new SetFeatureLevelCommand(level), cancellationToken);
            logger.LevelRaised(level, before);
            return true;
        }
        finally
        {
            mesh.RequireLevel(FeatureLevel.First);
        }
    }

    /// <summary>The highest level that all speak; null if there is none, it is held, or not all are known.</summary>
    private int? Highest(MetadataSnapshot snapshot)
    {
        var areFoundersThere = snapshot.ClusterId != 0
            || options.Cluster.All(member => snapshot.Brokers.ContainsKey(member.BrokerId));
        if (!group.HasCaughtUp || !areFoundersThere || snapshot.Brokers.IsEmpty)
        {
            return null;
        }

        var (lowest, highest) = (FeatureLevel.Spoken.Lowest, FeatureLevel.Spoken.Highest);
        foreach (var broker in snapshot.Brokers.Values)
        {
            Narrow(broker.Levels);
            if (mesh.LevelsOf(new ReplicaId(broker.BrokerId)) is { } greeted)
            {
                Narrow(greeted);
            }
        }

        return lowest <= highest && !FeatureGate.IsHeld(highest, snapshot) ? highest : null;

        void Narrow(FeatureLevels levels) =>
            (lowest, highest) = (Math.Max(lowest, levels.Lowest), Math.Min(highest, levels.Highest));
    }
}
