using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Keeps a failover or restore from deleting the topics that it has just recovered. Their expiry times may have passed
/// only because the copy missed a later one, or because their applications were down. Pure.
/// </summary>
internal static class ExpiryRules
{
    /// <summary>Changing this needs a feature level.</summary>
    public const long GraceMs = 60 * 60 * 1000;

    /// <summary>The time for the command that ends a promotion or restore; 0 if a broker would ignore it.</summary>
    public static long TimeFor(MetadataSnapshot snapshot, long nowMs) =>
        snapshot.FeatureLevel >= FeatureLevel.StreamLifecycle ? Math.Max(0, nowMs) : 0;

    /// <summary>Gives the applications of a topic time to come back.</summary>
    public static MetadataSnapshot Postpone(MetadataSnapshot before, string topic, long nowMs) =>
        PostponeExpiry(PostponeIdleQueues(before, before.Topics[topic], nowMs), topic, nowMs);

    /// <summary>The Unix time before which a queue is not deleted for being idle.</summary>
    public static long IdleGraceEndOf(MetadataSnapshot snapshot, SubscriptionInfo queue)
    {
        if (queue.Patterns is null)
        {
            return snapshot.Topics.TryGetValue(queue.Topic, out var own) ? EndOf(own) : 0;
        }

        return snapshot.Topics.Values.Where(topic => queue.Includes(topic.Name)).Select(EndOf).DefaultIfEmpty().Max();

        static long EndOf(TopicInfo topic) =>
            topic.Config.IsRestoring || topic.Config.IsMirror ? long.MaxValue : topic.Config.IdleGraceEndMs;
    }

    private static MetadataSnapshot PostponeIdleQueues(MetadataSnapshot before, TopicInfo topic, long nowMs)
    {
        if (before.FeatureLevel < FeatureLevel.Failover
            || topic.Subscriptions.All(static one => one.Settings.Policy.IdleMs is null))
        {
            return before;
        }

        return TopicConfigRules.WithConfig(before, topic, topic.Config with { IdleGraceEndMs = nowMs + GraceMs });
    }

    /// <summary>Replaces an expiry time that has passed. The entry keeps its writer and its rights.</summary>
    private static MetadataSnapshot PostponeExpiry(MetadataSnapshot before, string topic, long nowMs)
    {
        var entry = before.Catalog.Find(ExpiryEntry.KeyOf(topic));
        if (Expiry.Of(entry) is not { } expiry || expiry.AtMs >= nowMs)
        {
            return before;
        }

        var value = Expiry.At(nowMs + GraceMs, nowMs).ToEntry(topic).Value;
        var postponed = entry! with { Value = value, Version = (long)before.Version.Value };
        return before with { Catalog = before.Catalog.With(postponed) };
    }
}
