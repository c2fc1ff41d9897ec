using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Naming;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Deletes a topic but keeps its subscriptions. The topic moves to a new name, where it takes no more records, so a
/// later topic of the old name is unrelated. Its id and Raft groups stay, and with them all leases. Pure.
/// Invariant: a retired topic matches no pattern, and is deleted with its last subscription unless it is an old copy.
/// A deleted queue is retired in the same way, until it has stored the dead letters that it owes.
/// </summary>
internal static class RetirementRules
{
    public static Applied Retire(MetadataSnapshot before, string name)
    {
        if (!before.Topics.TryGetValue(name, out var topic) || topic.Config.IsRetired)
        {
            return TopicRules.Delete(before, name);
        }

        if (topic.Config.IsReadOnly)
        {
            return Applied.Refuse(before, ErrorCode.ReadOnlyMirror, topic.Partitions[0].DescribeReadOnly());
        }

        var kept = topic.Subscriptions.Where(one => OutlivesTopic(before, one)).ToList();
        var deleted = TopicRules.Delete(before, name);
        if (kept.Count == 0 || topic.Config.IsRestoring)
        {
            return deleted;
        }

        var retired = Rename(topic, FindName(before, name, isQueue: false), topic.Config with { RetiredFrom = name });
        var after = With(deleted.Snapshot, retired);
        var moved = kept.Select(one => KeyValuePair.Create(one.Name, one with { Topic = retired.Name }));
        return Applied.Done(after.With(after.Subscriptions.AddRange(moved)));
    }

    /// <summary>Whether a queue can owe dead letters, and the feature level allows retiring it.</summary>
    public static bool CanRetire(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        snapshot.FeatureLevel >= FeatureLevel.Letters && CanOweLetters(snapshot, queue);

    /// <summary>Whether a queue can owe dead letters, but the feature level is too low to retire it.</summary>
    public static bool WouldLoseLetters(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        snapshot.FeatureLevel < FeatureLevel.Letters && CanOweLetters(snapshot, queue);

    /// <summary>
    /// Moves a queue to a new name, where it has no consumers and no catalog entries. It keeps its id, and so its
    /// state in the partitions and the producer ids that deduplicate its letters.
    /// </summary>
    /// <param name="withTopic">Whether its topic is retired too, under the same name.</param>
    public static Applied RetireQueue(MetadataSnapshot before, SubscriptionInfo queue, QueueEnd cause, bool withTopic)
    {
        var name = FindName(before, queue.Name, isQueue: true);
        var settings = queue.Settings with
        {
            RetiredFrom = queue.Name,
            RetiredBy = cause,
            Policy = queue.Settings.Policy with { IdleMs = null, AutoDeletes = null },

            // It must not refuse the records of a topic that stays.
            Depth = queue.Settings.Depth.Guards ? DepthLimits.None : queue.Settings.Depth,
        };
        var retired = queue with { Name = name, Settings = settings };
        var after = before;
        if (withTopic)
        {
            var topic = before.Topics[queue.Topic];
            var config = topic.Config with { RetiredFrom = FormerNameOf(topic) };
            after = With(TopicRules.Delete(before, topic.Name).Snapshot, Rename(topic, name, config));
            retired = retired with { Topic = name };
        }

        return Applied.Done(after.With(after.Subscriptions.Remove(queue.Name).Add(name, retired)));
    }

    /// <summary>
    /// Makes a stopped mirror an old copy: a retired topic outside its link that deletes no records. Its subscriptions
    /// and catalog entries are deleted, because those of the source's new topic may have the same names.
    /// </summary>
    public static Applied RetireMirror(MetadataSnapshot before, LinkInfo link, RetireMirrorCommand command)
    {
        var topic = before.Topics.GetValueOrDefault(command.Topic);
        if (topic?.Id != command.TopicId)
        {
            return Applied.Done(before);
        }

        if (link.Mirrors.GetValueOrDefault(topic.Name) is not { State: MirrorState.Stopped })
        {
            return Applied.Refuse(before, ErrorCode.InvalidLinkState, $"Topic '{topic.Name}' is not a stopped mirror.");
        }

        var (former, time) = (FormerNameOf(topic), DateTimeOffset.FromUnixTimeSeconds(command.UnixSeconds));
        while (before.Topics.ContainsKey(RetiredTopics.NameOf(former, time)))
        {
            time = time.AddSeconds(1);
        }

        var config = topic.Config with
        {
            RetiredFrom = former,
            MirrorLink = "",
            Cleanup = topic.Config.Cleanup.Has(CleanupPolicy.Compact) ? CleanupPolicy.Compact : CleanupPolicy.None,
            WasAcked = topic.Config.WasAcked || topic.Config.DeletesAcked,
            Depth = DepthLimits.None,
            HiddenRetentionMs = TopicConfig.Unlimited,
        };
        var partitions = ImmutableArray.CreateRange(
            topic.Partitions, one => one with { Subscriptions = [], SubscriptionsAt = before.Version });
        var copy = Rename(topic with { Partitions = partitions }, RetiredTopics.NameOf(former, time), config);
        return CatalogRules.RemoveOrphans(Applied.Done(With(TopicRules.Delete(before, topic.Name).Snapshot, copy)));
    }

    /// <summary>Whether it was the mirror of a topic that its source has deleted.</summary>
    public static bool IsOldCopy(TopicInfo topic) =>
        topic.Config is { IsRetired: true, IsMirror: false } && RetiredTopics.TimeOf(topic.Name) is not null;

    /// <summary>Its name before it was retired, or else its name.</summary>
    public static string FormerNameOf(TopicInfo topic) =>
        topic.Config.IsRetired ? topic.Config.RetiredFrom : topic.Name;

    /// <summary>Deletes a retired topic if a command has deleted its last subscription.</summary>
    public static Applied DeleteIfUnused(MetadataSnapshot after, string topic) =>
        after.Topics.GetValueOrDefault(topic) is { Config.IsRetired: true, Subscriptions.IsEmpty: true } unused
        && !IsOldCopy(unused)
            ? TopicRules.Delete(after, topic)
            : Applied.Done(after);

    /// <summary>The name that ACLs give a topic: the former one if it is retired. Does not allocate.</summary>
    public static string AclNameOf(MetadataSnapshot snapshot, string topic) =>
        RetiredTopics.IsName(topic)
            && snapshot.Topics.GetValueOrDefault(topic) is { Config.IsRetired: true } retired
            ? retired.Config.RetiredFrom
            : topic;

    /// <summary>The same for a subscription.</summary>
    public static string AclNameOfSubscription(MetadataSnapshot snapshot, string name) =>
        RetiredTopics.IsName(name) && snapshot.Subscriptions.TryGetValue(name, out var found) ? found.FormerName : name;

    // The other site sends the letters of a read-only topic.
    private static bool CanOweLetters(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        queue.Settings is { IsRetired: false, ShareGroup: "", KeepsRejected: true }
        && snapshot.Topics.GetValueOrDefault(queue.Topic)?.Config is null or { IsReadOnly: false, IsRestoring: false };

    // The others find their topic by its name: patterns, queues, share groups and the progress of redrives.
    private static bool OutlivesTopic(MetadataSnapshot snapshot, SubscriptionInfo subscription) =>
        subscription is { Patterns: null, IsOfLetters: false, Settings.ShareGroup: "" }
        && !QueueRules.OwnsTopic(snapshot, subscription)
        && !QueueNames.IsReader(subscription.Name, subscription.Topic);

    private static string FindName(MetadataSnapshot snapshot, string name, bool isQueue)
    {
        for (var number = snapshot.Version.Value; ; number++)
        {
            var found = RetiredTopics.NameOf(name, FormattableString.Invariant($"{number}"));
            if (!snapshot.Topics.ContainsKey(found) && !(isQueue && snapshot.Subscriptions.ContainsKey(found)))
            {
                return found;
            }
        }
    }

    private static MetadataSnapshot With(MetadataSnapshot before, TopicInfo retired) => before with
    {
        Topics = before.Topics.Add(retired.Name, retired),
        ByGroup = before.ByGroup.AddRange(retired.Partitions.Select(one => KeyValuePair.Create(one.Group, one))),
    };

    private static TopicInfo Rename(TopicInfo topic, string name, TopicConfig config)
    {
        var partitions = ImmutableArray.CreateRange(
            topic.Partitions, one => one with { Topic = name, Config = config });
        return topic with { Name = name, Config = config, Partitions = partitions };
    }
}
