using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Sources;

/// <summary>Decides whether a source, or one of its topics, is still the one that a link has copied. Pure.</summary>
internal static class SourceIdentity
{
    public const string IsSelf = "The source is this cluster. Give the addresses of the other one.";

    /// <summary>Apache Kafka's cluster id is a UUID in base64.</summary>
    private const int KafkaIdLength = 22;

    private const string Remedy = "Fail over to keep the mirror, or delete it here to copy the topic again.";

    /// <summary>False for ClusterLog over either protocol, and for other brokers with Kafka's protocol.</summary>
    public static bool IsApacheKafka(LinkInfo link) => link.SourceClusterId.Length == KafkaIdLength;

    /// <summary>Null unless a locate shows another cluster, or another topic with the mirror's name.</summary>
    public static string? FindOtherIds(LinkInfo link, MirrorInfo mirror, SourceRoutes routes) =>
        FindOtherCluster(link, routes.ClusterId)
        ?? FindOtherTopic(mirror, routes.Topics.GetValueOrDefault(mirror.Topic)?.TopicId ?? Guid.Empty);

    /// <summary>Null unless the link has mirrors from another cluster.</summary>
    public static string? FindOtherCluster(LinkInfo link, string clusterId) =>
        link.SourceClusterId.Length > 0 && link.SourceClusterId != clusterId && link.Unpromoted.Any()
            ? $"The source is now cluster {clusterId}, but the mirrors are from cluster {link.SourceClusterId}. "
                + "Correct the link's addresses and resume it, fail over, or delete the mirrors to start again."
            : null;

    /// <summary>False if the mirror stopped because the source's offsets no longer mean the same records.</summary>
    public static bool HasSameHistory(MirrorInfo mirror) => mirror.StopReason
        is not (MirrorStopReason.SourceDeleted or MirrorStopReason.SourceRecreated or MirrorStopReason.SourceTruncated);

    /// <summary>Null if the source still has the mirror's topic.</summary>
    public static SourceChange? FindChange(
        MirrorInfo mirror, MetadataSnapshot snapshot, IReadOnlyDictionary<string, SourceTopic> topics)
    {
        if (!topics.TryGetValue(mirror.Topic, out var source))
        {
            return new(
                MirrorStopReason.SourceDeleted,
                "The source no longer has the topic, or hides it from the link's user. Resume the topic if it is "
                + "back, fail over to keep the mirror, or delete it here.",
                IsCertain: false);
        }

        if (FindOtherTopic(mirror, source.Id) is { } why)
        {
            return new(MirrorStopReason.SourceRecreated, why);
        }

        var partitions = snapshot.Topics[mirror.Topic].Partitions.Length;
        return source.Partitions >= partitions ? null : new(
            MirrorStopReason.SourceRecreated,
            $"The source's topic was re-created or rolled back: it has {source.Partitions} of {partitions} "
            + $"partitions. {Remedy}",
            IsCertain: false);
    }

    private static string? FindOtherTopic(MirrorInfo mirror, Guid id) =>
        id == mirror.SourceTopicId || id == Guid.Empty || mirror.SourceTopicId == Guid.Empty
            ? null
            : $"The source's topic was re-created: its id changed from {mirror.SourceTopicId} to {id}. {Remedy}";
}

/// <summary>A reason to stop a mirror.</summary>
/// <param name="IsCertain">False if stale metadata at the source could explain it.</param>
internal sealed record SourceChange(MirrorStopReason Reason, string Message, bool IsCertain = true);
