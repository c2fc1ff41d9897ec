using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Deletes a topic but keeps its subscriptions. The topic moves to a new name, where it takes no more records, so a
/// later topic of the old name is unrelated. Its id and Raft groups stay, and with them all leases. Pure.
/// Invariant: a retired topic matches no pattern, and is deleted with its last subscription.
/// </summary>
internal static class RetirementRules
{
    public static Applied Retire(MetadataSnapshot before, string name)
    {
        if (!before.Topics.TryGetValue(name, out var topic) || topic.Config.IsRetired)
        {
            return TopicRules.Delete(before, name);
        }

        if (topic.Config.IsMirror)
        {
            return Applied.Refuse(before, ErrorCode.ReadOnlyMirror, topic.Partitions[0].DescribeReadOnly());
        }

        var kept = topic.Subscriptions.Where(one => OutlivesTopic(before, one)).ToList();
        var deleted = TopicRules.Delete(before, name);
        if (kept.Count == 0 || topic.Config.IsRestoring)
        {
            return deleted;
        }

        var (after, retired) = (deleted.Snapshot, Rename(topic, FindName(before, name)));
        after = after with
        {
            Topics = after.Topics.Add(retired.Name, retired),
            ByGroup = after.ByGroup.AddRange(retired.Partitions.Select(one => KeyValuePair.Create(one.Group, one))),
        };
        var moved = kept.Select(one => KeyValuePair.Create(one.Name, one with { Topic = retired.Name }));
        return Applied.Done(after.With(after.Subscriptions.AddRange(moved)));
    }

    /// <summary>Deletes a retired topic if a command has deleted its last subscription.</summary>
    public static Applied DeleteIfUnused(MetadataSnapshot after, string topic) =>
        after.Topics.GetValueOrDefault(topic) is { Config.IsRetired: true, Subscriptions.IsEmpty: true }
            ? TopicRules.Delete(after, topic)
            : Applied.Done(after);

    /// <summary>The name that ACLs give a topic: the former one if it is retired. Does not allocate.</summary>
    public static string AclNameOf(MetadataSnapshot snapshot, string topic) =>
        RetiredTopics.IsName(topic)
            && snapshot.Topics.GetValueOrDefault(topic) is { Config.IsRetired: true } retired
            ? retired.Config.RetiredFrom
            : topic;

    // The others find their topic by its name: patterns, queues, share groups and the progress of redrives.
    private static bool OutlivesTopic(MetadataSnapshot snapshot, SubscriptionInfo subscription) =>
        subscription is { Patterns: null, IsOfLetters: false, Settings.ShareGroup: "" }
        && !QueueRules.OwnsTopic(snapshot, subscription)
        && !QueueNames.IsReader(subscription.Name, subscription.Topic);

    private static string FindName(MetadataSnapshot snapshot, string name)
    {
        for (var number = snapshot.Version.Value; ; number++)
        {
            var suffix = FormattableString.Invariant($"{RetiredTopics.Marker}{number}");
            var found = name[..Math.Min(name.Length, ProtocolLimits.TopicNameLengthMax - suffix.Length)] + suffix;
            if (!snapshot.Topics.ContainsKey(found))
            {
                return found;
            }
        }
    }

    private static TopicInfo Rename(TopicInfo topic, string name)
    {
        var config = topic.Config with { RetiredFrom = topic.Name };
        var partitions = ImmutableArray.CreateRange(
            topic.Partitions, one => one with { Topic = name, Config = config });
        return topic with { Name = name, Config = config, Partitions = partitions };
    }
}
