using System.Collections.Immutable;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <content>Other settings for a topic that exists: for it and for each of its partitions.</content>
internal sealed partial class MetadataState
{
    private static Applied Alter(MetadataSnapshot before, AlterTopicCommand command)
    {
        if (!before.Topics.TryGetValue(command.Name, out var topic))
        {
            return RefuseUnknown(before, command.Name);
        }

        var config = command.Change.ApplyTo(topic.Config);
        if (topic.Config.DeletesAcked && !config.DeletesAcked && before.FeatureLevel >= FeatureLevel.WideQueues)
        {
            config = config with { WasAcked = true };
        }

        var problem = command.Change.RefuseOver(topic.Config, command.IsWide)
            ?? RefuseBelowLevel(before, config)
            ?? RefuseForQueues(before, topic.Name, config)
            ?? RefuseCompactionOfFreed(config);
        if (problem is not null)
        {
            return Refuse(before, ErrorCode.InvalidArgument, $"Topic '{command.Name}' cannot be altered: {problem}.");
        }

        return Done(config == topic.Config ? before : WithConfig(before, topic, config));
    }

    // A freed record would supersede a survivor of its key on just those replicas that have not taken it out.
    private static string? RefuseCompactionOfFreed(TopicConfig config) => config.WasAcked && config.Cleanup.HasFlag(CleanupPolicy.Compact)
        ? "a topic that has had cleanup=acked cannot be compacted, since its replicas may differ in which records that are done they still hold"
        : null;

    private static Applied Reach(MetadataSnapshot before, ReachDurabilityCommand command) =>
        before.ByGroup.TryGetValue(command.Group, out var partition)
        && partition.IsDurabilityPending
        && partition.DurabilityAt == command.At
            ? Done(WithPartition(before, partition with { IsDurabilityPending = false }))
            : Done(before);

    private static MetadataSnapshot WithConfig(MetadataSnapshot before, TopicInfo topic, TopicConfig config)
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
