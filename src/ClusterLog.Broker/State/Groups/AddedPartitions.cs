using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Finds the partitions that were created after a group subscribed to their topic. The group reads them from their start, whatever its
/// members' reset policy. Pure; the result goes into the log with the plan.
/// </summary>
internal static class AddedPartitions
{
    /// <summary>The first such partition that the group does not know yet; null if there is none.</summary>
    public static int? FindFirst(ConsumerGroup group, TopicInfo topic, MetadataSnapshot snapshot)
    {
        if (snapshot.FeatureLevel < FeatureLevel.Safeguards || KnownAsOf(group, topic) is not { } asOf)
        {
            return null;
        }

        return topic.Partitions.FirstOrDefault(partition => (long)partition.CreatedAt.Value > asOf)?.Partition;
    }

    /// <summary>The metadata index up to which the group has seen the topic; null if it is only now subscribing.</summary>
    private static long? KnownAsOf(ConsumerGroup group, TopicInfo topic)
    {
        if (group.Topics.TryGetValue(topic.Name, out var known))
        {
            // If the topic was re-created, all its partitions are new.
            return known.CreatedAt == (long)topic.CreatedAt.Value
                ? (long)topic.Partitions[Math.Clamp(known.Partitions.Count, 1, topic.Partitions.Length) - 1].CreatedAt.Value
                : known.CreatedAt;
        }

        // A stopped group keeps no subscriptions, so a member's pattern is taken to be the one that the group had before.
        var wasSubscribed = group.Members.Values.Any(member => group.Counts(member)
            ? member.Info.Subscription.Includes(topic.Name)
            : TopicPattern.IsMatch(member.Info.Subscription.Pattern, topic.Name));
        return wasSubscribed && group.MetadataAt > 0 ? group.MetadataAt : null;
    }
}
