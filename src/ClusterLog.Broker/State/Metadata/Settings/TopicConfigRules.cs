using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that change a topic's settings.</summary>
internal static class TopicConfigRules
{
    public static Applied Alter(MetadataSnapshot before, AlterTopicCommand command)
    {
        if (!before.Topics.TryGetValue(command.Name, out var topic))
        {
            return RefuseUnknownTopic(before, command.Name);
        }

        var config = command.Change.ApplyTo(topic.Config);
        return MirrorSettings.RefuseChange(topic.Config, config) is { } problem
            ? RefuseChange(before, topic, problem)
            : Replace(before, topic, config, command.IsWide);
    }

    /// <summary>Gives a topic other settings, if it can change to them.</summary>
    public static Applied Replace(
        MetadataSnapshot before, TopicInfo topic, TopicConfig config, bool mayChangeDurability)
    {
        if (topic.Config.DeletesAcked && !config.DeletesAcked && before.FeatureLevel >= FeatureLevel.WideQueues)
        {
            config = config with { WasAcked = true };
        }

        var endsCompaction =
            topic.Config.Cleanup.Has(CleanupPolicy.Compact) && !config.Cleanup.Has(CleanupPolicy.Compact);
        if (endsCompaction)
        {
            config = config with { WasCompacted = true };
        }

        var problem = (endsCompaction ? RefuseEndOfCompaction(before) : null)
            ?? TopicConfigChange.RefuseTransition(topic.Config, config, mayChangeDurability)
            ?? RefuseBelowLevel(before, config)
            ?? SubscriptionRules.RefuseForQueues(before, topic.Name, config)
            ?? RefuseCompactionOfFreed(config);
        if (problem is not null)
        {
            return RefuseChange(before, topic, problem);
        }

        return Done(config == topic.Config ? before : WithConfig(before, topic, config));
    }

    public static Applied Reach(MetadataSnapshot before, ReachDurabilityCommand command) =>
        before.ByGroup.TryGetValue(command.Group, out var partition)
        && partition.IsDurabilityPending
        && partition.DurabilityAt == command.At
            ? Done(AssignmentRules.WithPartition(before, partition with { IsDurabilityPending = false }))
            : Done(before);

    /// <summary>Why a topic cannot have these settings yet, in words. Earlier versions have put them into the log, and refused them there.</summary>
    public static string? RefuseBelowLevel(MetadataSnapshot before, TopicConfig config) =>
        config.Depth.Overflow == Overflow.DropOldest && before.FeatureLevel < FeatureLevel.WideQueues
            ? $"overflow=drop-oldest needs feature level {FeatureLevel.WideQueues}"
            : RefuseTieringOff(before, config);

    /// <summary>Why tiering cannot be turned off yet, or null. Older brokers refuse it in the same entry.</summary>
    public static string? RefuseTieringOff(MetadataSnapshot before, TopicConfig config) =>
        config.IsTieringOff && before.FeatureLevel < FeatureLevel.TieringOff
            ? $"remote.log.copy.disable=true on a tiered topic needs feature level {FeatureLevel.TieringOff}; "
                + "finish the upgrade first"
            : null;

    private static Applied RefuseChange(MetadataSnapshot before, TopicInfo topic, string problem) =>
        Refuse(before, ErrorCode.InvalidArgument, $"Topic '{topic.Name}' cannot be altered: {problem}.");

    // Older brokers refuse the change, and would reuse a stale log that holds deleted keys.
    private static string? RefuseEndOfCompaction(MetadataSnapshot before) =>
        before.FeatureLevel < FeatureLevel.KafkaTools
            ? $"compaction cannot be turned off below feature level {FeatureLevel.KafkaTools}; "
                + "upgrade all brokers first"
            : null;

    // A freed record would supersede a survivor of its key on just those replicas that have not taken it out.
    private static string? RefuseCompactionOfFreed(TopicConfig config) => config.WasAcked && config.Cleanup.HasFlag(CleanupPolicy.Compact)
        ? "a topic that has had cleanup=acked cannot be compacted, because its replicas may have deleted different "
            + "acknowledged records"
        : null;

    public static MetadataSnapshot WithConfig(MetadataSnapshot before, TopicInfo topic, TopicConfig config)
    {
        var isDurabilityKept = config.Durability == topic.Config.Durability;
        var partitions = ImmutableArray.CreateRange(
            topic.Partitions,
            partition => isDurabilityKept
                ? partition with { Config = config }
                : partition with { Config = config, DurabilityAt = before.Version, IsDurabilityPending = true });
        return before with
        {
            Topics = before.Topics.SetItem(topic.Name, topic with { Config = config, Partitions = partitions }),
            ByGroup = before.ByGroup.SetItems(partitions.Select(partition => KeyValuePair.Create(partition.Group, partition))),
        };
    }
}
