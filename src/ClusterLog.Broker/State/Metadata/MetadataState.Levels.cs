using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <content>The cluster's feature level, and who can be in the cluster at that.</content>
internal sealed partial class MetadataState
{
    /// <summary>Rises only, and only to what every broker has announced. Doing it twice changes nothing.</summary>
    private static Applied SetLevel(MetadataSnapshot before, int level)
    {
        if (level <= before.FeatureLevel)
        {
            return Done(before);
        }

        return FeatureGate.WhoDoesNotSpeak(before, level) is { Length: > 0 } who
            ? Refuse(
                before,
                ErrorCode.FeatureLevelMismatch,
                $"The cluster's feature level cannot rise from {before.FeatureLevel} to {level}: {who}.")
            : Done(before with { FeatureLevel = level, FeatureLevelSince = before.Version });
    }

    /// <summary>
    /// One that does not speak the cluster's level could not read what is to come. At the first level there may be brokers
    /// that know no such rule, and what is refused here must be refused there too.
    /// </summary>
    private static Applied? RefuseLevels(MetadataSnapshot before, BrokerInfo broker) =>
        before.FeatureLevel == FeatureLevel.First || broker.Levels.Contains(before.FeatureLevel)
            ? null
            : Refuse(
                before,
                ErrorCode.FeatureLevelMismatch,
                $"Broker {broker.BrokerId} runs version {broker.Program}, which speaks {broker.Levels}; the cluster is at "
                + $"feature level {before.FeatureLevel} and does not go back: it needs a version that speaks that.");

    /// <summary>Why a topic cannot have these settings yet, in words. Earlier versions have put them into the log, and refused them there.</summary>
    private static string? RefuseBelowLevel(MetadataSnapshot before, TopicConfig config) =>
        config.Depth.Overflow == Overflow.DropOldest && before.FeatureLevel < FeatureLevel.WideQueues
            ? $"overflow must be reject or hold below feature level {FeatureLevel.WideQueues}; found drop-oldest"
            : null;
}
