using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that set the cluster id, metadata voters and feature level, and allocate producer ids.</summary>
internal static class ClusterRules
{
    /// <summary>The first to name the cluster has named it for ever; whoever asks later gets that name.</summary>
    public static Applied NameCluster(MetadataSnapshot before, NameClusterCommand command)
    {
        if (before.ClusterId != 0)
        {
            return Done(before, before.ClusterId);
        }

        if (command.ClusterId == 0 || command.Founders.IsEmpty || !command.Founders.All(before.Brokers.ContainsKey))
        {
            return Refuse(
                before,
                ErrorCode.MetadataNotAvailable,
                $"The cluster cannot be given id {command.ClusterId:x16}: its founding brokers "
                + $"[{string.Join(", ", command.Founders)}] must be among the registered brokers "
                + $"[{string.Join(", ", before.Brokers.Keys)}].");
        }

        var founders = command.Founders.ToImmutableSortedSet();
        return Done(
            before with { ClusterId = command.ClusterId, Founders = founders, MetadataVoters = founders },
            command.ClusterId);
    }

    /// <summary>Decided on what was so a moment ago; who has changed it since will be looked at again.</summary>
    public static Applied SetVoters(MetadataSnapshot before, SetMetadataVotersCommand command)
    {
        var voters = command.Voters.ToImmutableSortedSet();
        if (voters.SetEquals(before.MetadataVoters))
        {
            return Done(before);
        }

        if (!before.MetadataVoters.SetEquals(command.Before)
            || voters.IsEmpty
            || !voters.IsSubsetOf(before.MetadataMembers))
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"The voters of the metadata log cannot be changed to [{string.Join(", ", voters)}]: the current "
                + $"voters are [{string.Join(", ", before.MetadataVoters)}], the change expected "
                + $"[{string.Join(", ", command.Before)}], and the "
                + $"members [{string.Join(", ", before.MetadataMembers)}].");
        }

        return Done(before with { MetadataVoters = voters });
    }

    /// <summary>Rises only, and only to what every broker has announced. Doing it twice changes nothing.</summary>
    public static Applied SetLevel(MetadataSnapshot before, int level)
    {
        if (level <= before.FeatureLevel)
        {
            return Done(before);
        }

        var after = before with { FeatureLevel = level, FeatureLevelSince = before.Version };
        var migratesRoutes = before.FeatureLevel < FeatureLevel.QueueModel && level >= FeatureLevel.QueueModel;
        return FeatureGate.WhoDoesNotSpeak(before, level) is { Length: > 0 } who
            ? Refuse(
                before,
                ErrorCode.FeatureLevelMismatch,
                $"The cluster's feature level cannot rise from {before.FeatureLevel} to {level}: {who}.")
            : Done(migratesRoutes ? RouteGrants.Migrate(after) : after);
    }

    public static Applied Allocate(MetadataSnapshot before, int count)
    {
        if (count is < 1 or > MetadataLimits.ProducerIdBlockMax)
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"Cannot reserve {count} producer ids: expected 1 to {MetadataLimits.ProducerIdBlockMax}.");
        }

        return Done(before with { NextProducerId = before.NextProducerId + count }, before.NextProducerId);
    }
}
