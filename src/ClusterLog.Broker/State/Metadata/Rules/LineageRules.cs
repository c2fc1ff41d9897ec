using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Passes a <see cref="TopicLineage"/> on. Pure, and part of the replicated state machine.</summary>
internal static class LineageRules
{
    /// <summary>The lineage that a copy of the topic inherits.</summary>
    public static TopicLineage Of(MetadataSnapshot snapshot, TopicInfo topic) =>
        Inherited(snapshot, topic) ?? TopicLineage.StartingAt(topic.Id, !snapshot.Recoveries.IsEmpty);

    /// <summary>The lineage of a mirror after its promotion; null if the topic starts its own.</summary>
    /// <param name="fenced">Every partition, in order.</param>
    public static TopicLineage? Promote(MetadataSnapshot before, TopicInfo topic, IEnumerable<MirrorPartition> fenced)
    {
        if (before.FeatureLevel < FeatureLevel.Failover)
        {
            return null;
        }

        return Inherited(before, topic)?.ContinuedAt(new([.. fenced.Select(static one => one.EndOffset)]));
    }

    /// <summary>A recovery from a lost majority can lose copied records too, and reuse their offsets.</summary>
    public static MetadataSnapshot Recover(MetadataSnapshot before)
    {
        var after = before;
        foreach (var topic in before.Topics.Values)
        {
            if (topic.Config is { IsMirror: false, Lineage: { } lineage })
            {
                var config = topic.Config with { Lineage = lineage with { WasRecovered = true } };
                after = TopicConfigRules.WithConfig(after, topic, config);
            }
        }

        return after;
    }

    private static TopicLineage? Inherited(MetadataSnapshot snapshot, TopicInfo topic)
    {
        // A mirror from before feature level 32 has no lineage until its link reaches the source again.
        if (topic.Config.Lineage is null
            && snapshot.Links.TryGetValue(topic.Config.MirrorLink, out var link)
            && link.Definition.Protocol == LinkProtocol.ClusterLog)
        {
            return TopicLineage.StartingAt(link.Mirrors[topic.Name].SourceTopicId, wasRecovered: false);
        }

        return topic.Config.Lineage;
    }
}
