using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that grow a topic in key order.</summary>
internal static class GrowthRules
{
    public const string Feature = "growing a topic in key order";

    /// <summary>Whether the topic can get this many partitions in key order.</summary>
    public static bool IsPossible(MetadataSnapshot snapshot, string name, int partitionCount) =>
        snapshot.FeatureLevel >= FeatureLevel.KeyedGrowth
        && snapshot.Topics.TryGetValue(name, out var topic)
        && IsMultiple(topic, partitionCount);

    public static string StillGrowing(string topic) => $"Topic '{topic}' is still growing. Retry afterwards.";

    /// <summary>Adds closed partitions.</summary>
    public static Applied Begin(MetadataSnapshot before, AddPartitionsCommand command)
    {
        var added = TopicRules.AddPartitions(before, command);
        if (!added.Result.IsOk || before.Topics[command.Name].Partitions.Length == command.PartitionCount)
        {
            return added;
        }

        var topic = before.Topics[command.Name];
        var count = topic.Partitions.Length;
        if (!IsMultiple(topic, command.PartitionCount))
        {
            return Refuse(
                before,
                ErrorCode.InvalidPartitionCount,
                $"Topic '{topic.Name}' can grow only to a multiple of its {count} partitions, such as {2 * count}; "
                + $"found {command.PartitionCount}.");
        }

        if (topic.Config.Splits is { Last.IsPending: true })
        {
            return Refuse(before, ErrorCode.AssignmentChanged, StillGrowing(topic.Name));
        }

        var earlier = topic.Config.Splits?.Steps ?? [];
        var splits = new TopicSplits(earlier.Add(GrowthStep.Begin(count, command.PartitionCount)));
        var config = topic.Config with { Splits = splits };

        // The scope covers earlier growths too, and those may not have been the owner's choice.
        if (command.ChoosesScope && earlier.IsEmpty
            && config.CompactionScope == CompactionScope.Auto && config.Cleanup.Has(CleanupPolicy.Compact))
        {
            config = config with { CompactionScope = CompactionScope.Topic };
        }

        return Done(TopicConfigRules.WithConfig(added.Snapshot, added.Snapshot.Topics[topic.Name], config));
    }

    public static Applied Split(MetadataSnapshot before, SplitPartitionsCommand command)
    {
        if (before.Topics.GetValueOrDefault(command.Topic)?.Config.Splits is not { } splits
            || splits.Last.To != command.PartitionCount)
        {
            return Done(before);
        }

        var offsets = splits.Last.Offsets.ToArray();
        foreach (var (parent, offset) in command.Splits)
        {
            if ((uint)parent < offsets.Length && offsets[parent] == ParentSplit.Pending && offset >= 0)
            {
                offsets[parent] = offset;
            }
        }

        var step = splits.Last with { Offsets = [.. offsets] };
        return WithSplits(before, command.Topic, new(splits.Steps.SetItem(splits.Steps.Length - 1, step)));
    }

    /// <summary>Adds a mirror's partitions, and in the same step its source's growths.</summary>
    public static Applied Follow(MetadataSnapshot before, LinkInfo link, GrowMirrorCommand command)
    {
        var added = TopicRules.Grow(before, command.ToAddPartitions());
        if (!added.Result.IsOk || command.Splits is not { } splits || splits.Last.To > command.PartitionCount)
        {
            return added;
        }

        var after = added.Snapshot;
        var count = before.Topics[command.Topic].Partitions.Length;
        if (command.HasCopied && count < splits.Last.To && link.Mirrors[command.Topic] is { FirstLateChild: 0 } mirror)
        {
            after = LinkRules.With(after, link.With([mirror with { FirstLateChild = count }]));
        }

        return WithSplits(after, command.Topic, splits);
    }

    /// <summary>Whether each added partition would take its keys from exactly one parent.</summary>
    private static bool IsMultiple(TopicInfo topic, int partitionCount) =>
        partitionCount > topic.Partitions.Length && partitionCount % topic.Partitions.Length == 0;

    private static Applied WithSplits(MetadataSnapshot before, string name, TopicSplits splits)
    {
        var topic = before.Topics[name];
        return Done(TopicConfigRules.WithConfig(before, topic, topic.Config with { Splits = splits }));
    }
}
