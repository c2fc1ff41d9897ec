using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that create, resize and delete topics.</summary>
internal static class TopicRules
{
    public static Applied Create(MetadataSnapshot before, CreateTopicCommand command)
    {
        if (!TopicName.IsValid(command.Name))
        {
            return Refuse(
                before,
                ErrorCode.InvalidTopicName,
                $"'{PrintableText.Shorten(command.Name)}' is not a valid topic name. {TopicName.Rule}");
        }

        if (before.Topics.TryGetValue(command.Name, out var existing))
        {
            return command.CreationId != 0 && existing.CreationId == command.CreationId
                ? Done(before)
                : Refuse(before, ErrorCode.TopicAlreadyExists, $"Topic '{command.Name}' already exists.");
        }

        var problem = command.Config.Refuse()
            ?? TopicConfigRules.RefuseBelowLevel(before, command.Config)
            ?? SubscriptionRules.RefuseForQueues(before, command.Name, command.Config);
        if (problem is not null)
        {
            return Refuse(before, ErrorCode.InvalidArgument, $"Topic '{command.Name}' cannot be created: {problem}.");
        }

        var subscriptions = before.SubscriptionsTo(
            command.Name, command.CreationId == InternalTopics.CreationId || command.Config.IsHiddenFromPatterns);
        return subscriptions.Length > MetadataLimits.SubscriptionsPerTopicAt(before.FeatureLevel)
            ? Refuse(
                before,
                ErrorCode.TooManySubscriptions,
                $"Topic '{command.Name}' would match the patterns of {subscriptions.Length} subscriptions; "
                + $"the limit is {SubscriptionRules.DescribeSubscriptionsMax(before)}.")
            : CheckPlacement(before, command) ?? Done(WithTopic(before, command, subscriptions));
    }

    public static Applied AddPartitions(MetadataSnapshot before, AddPartitionsCommand command) =>
        before.Topics.GetValueOrDefault(command.Name) is { Config.IsMirror: true } mirror
        && command.PartitionCount != mirror.Partitions.Length
            ? Refuse(
                before,
                ErrorCode.InvalidPartitionCount,
                $"Topic '{command.Name}' is a mirror: link '{mirror.Config.MirrorLink}' copies its partition count. "
                + "Add the partitions at the source, or promote the topic first.")
            : Grow(before, command);

    /// <summary>The partitions that a topic has keep their numbers and their records; the new ones come after them.</summary>
    public static Applied Grow(MetadataSnapshot before, AddPartitionsCommand command)
    {
        if (!before.Topics.TryGetValue(command.Name, out var topic))
        {
            return RefuseUnknownTopic(before, command.Name);
        }

        var present = topic.Partitions.Length;
        if (command.PartitionCount < present || command.PartitionCount > MetadataLimits.PartitionsPerTopicMax)
        {
            var reason = command.PartitionCount < present
                ? $"it has {present}, and partitions cannot be removed"
                : $"no topic can have more than {MetadataLimits.PartitionsPerTopicMax}";
            return Refuse(
                before,
                ErrorCode.InvalidPartitionCount,
                $"Topic '{command.Name}' cannot have {HumanFormat.Count(command.PartitionCount, "partition")}: "
                + $"{reason}.");
        }

        if (command.PartitionCount == present)
        {
            return Done(before);
        }

        return command.Placement.Length == command.PartitionCount - present
            && command.Placement.All(brokers => AssignmentRules.MayHold(before, brokers))
            ? Done(WithMore(before, topic with { WasEmptyAtResize = command.WasEmpty }, command))
            : Refuse(
                before,
                ErrorCode.AssignmentChanged,
                $"Topic '{command.Name}' or the brokers changed while partitions were being added; "
                + $"it now has {HumanFormat.Count(present, "partition")}. Retry the request.");
    }

    public static Applied SetReplicaCount(MetadataSnapshot before, SetReplicaCountCommand command)
    {
        if (!before.Topics.TryGetValue(command.Name, out var topic))
        {
            return RefuseUnknownTopic(before, command.Name);
        }

        var cleared = ManualAssignment.ClearReplicaCounts(before, topic);
        topic = cleared.Topics[topic.Name];
        if (before.FeatureLevel >= FeatureLevel.Safeguards && command.ReplicaCount != topic.ReplicaCount)
        {
            topic = topic with { WasReplicaCountLowered = command.ReplicaCount < topic.ReplicaCount };
        }

        return command.ReplicaCount is < 1 or > MetadataLimits.ReplicasMax
            ? Refuse(
                before,
                ErrorCode.InvalidReplicaCount,
                $"Topic '{command.Name}' cannot have {command.ReplicaCount} replicas: expected 1 to {MetadataLimits.ReplicasMax}.")
            : Done(cleared with
            {
                Topics = cleared.Topics.SetItem(topic.Name, topic with { ReplicaCount = command.ReplicaCount }),
            });
    }

    public static Applied Delete(MetadataSnapshot before, string name)
    {
        if (!before.Topics.TryGetValue(name, out var topic))
        {
            return RefuseUnknownTopic(before, name);
        }

        var isRemembered = before.FeatureLevel >= FeatureLevel.TopicEpochs;
        return Done(MirrorRules.Forget(before, topic) with
        {
            DeletedTopics = isRemembered ? before.DeletedTopics.With(topic) : before.DeletedTopics,
            Topics = before.Topics.Remove(name),
            ByGroup = before.ByGroup.RemoveRange(topic.Partitions.Select(static partition => partition.Group)),
            Subscriptions = before.Subscriptions.RemoveRange(
                topic.Subscriptions.Where(subscription => subscription.Topic == name).Select(static subscription => subscription.Name)),
        });
    }

    private static Applied? CheckPlacement(MetadataSnapshot before, CreateTopicCommand command)
    {
        if (command.PartitionCount is < 1 or > MetadataLimits.PartitionsPerTopicMax
            || command.Placement.Length != command.PartitionCount)
        {
            return Refuse(
                before,
                ErrorCode.InvalidPartitionCount,
                $"Topic '{command.Name}' cannot have {command.PartitionCount} partitions with "
                + $"{command.Placement.Length} replica assignments: expected 1 to "
                + $"{MetadataLimits.PartitionsPerTopicMax} partitions, each with an assignment.");
        }

        for (var partition = 0; partition < command.Placement.Length; partition++)
        {
            var replicas = command.Placement[partition];
            if (replicas.Length != command.ReplicaCount || !AssignmentRules.MayHold(before, replicas))
            {
                return Refuse(
                    before,
                    ErrorCode.InvalidReplicaCount,
                    $"Partition {partition} of topic '{command.Name}' cannot be assigned to brokers "
                    + $"[{string.Join(", ", replicas)}]: expected {command.ReplicaCount} distinct brokers (1 to "
                    + $"{MetadataLimits.ReplicasMax}) from [{string.Join(", ", before.Brokers.Keys)}].");
            }
        }

        return null;
    }

    private static MetadataSnapshot WithTopic(
        MetadataSnapshot before, CreateTopicCommand command, ImmutableArray<SubscriptionInfo> subscriptions)
    {
        var partitions = ImmutableArray.CreateBuilder<PartitionInfo>(command.Placement.Length);
        var byGroup = before.ByGroup;
        var group = before.NextGroupId.Value;
        foreach (var brokers in command.Placement)
        {
            var founders = ImmutableArray.CreateRange(brokers, static broker => new ReplicaId(broker));
            var info = new PartitionInfo(
                command.Name, partitions.Count, new GroupId(group++), before.Version, founders, founders)
            {
                Config = command.Config,
                IsInternal = command.CreationId == InternalTopics.CreationId,
                IsPinned = command.IsPinned,
                Subscriptions = subscriptions,
                SubscriptionsAt = before.Version,
            };
            partitions.Add(info);
            byGroup = byGroup.Add(info.Group, info);
        }

        var topic = new TopicInfo(
            command.Name, command.ReplicaCount, partitions.MoveToImmutable(), before.Version, command.CreationId)
        {
            Config = command.Config,
            Epochs = before.DeletedTopics.EpochsFor(command.Name),
        };
        return before with
        {
            Topics = before.Topics.Add(topic.Name, topic),
            ByGroup = byGroup,
            NextGroupId = new GroupId(group),
        };
    }

    private static MetadataSnapshot WithMore(MetadataSnapshot before, TopicInfo topic, AddPartitionsCommand command)
    {
        var partitions = topic.Partitions.ToBuilder();
        var byGroup = before.ByGroup;
        var group = before.NextGroupId.Value;
        foreach (var brokers in command.Placement)
        {
            var founders = ImmutableArray.CreateRange(brokers, static broker => new ReplicaId(broker));
            var info = new PartitionInfo(
                topic.Name, partitions.Count, new GroupId(group++), before.Version, founders, founders)
            {
                Config = topic.Config,
                IsInternal = topic.IsInternal,
                IsPinned = command.IsPinned,
                Subscriptions = topic.Subscriptions,
                SubscriptionsAt = before.Version,
            };
            partitions.Add(info);
            byGroup = byGroup.Add(info.Group, info);
        }

        return before with
        {
            Topics = before.Topics.SetItem(topic.Name, topic with { Partitions = partitions.ToImmutable() }),
            ByGroup = byGroup,
            NextGroupId = new GroupId(group),
        };
    }
}
