using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Control;

/// <summary>Decides whether a source, or one of its topics, is still the one that a link has copied. Pure.</summary>
internal static class SourceIdentity
{
    public const string IsSelf = "The source is this cluster. Give the addresses of the other one.";

    private const string Remedy = "Fail over to keep the mirror, or delete it here to copy the topic again.";

    /// <summary>Null unless the link has mirrors from another cluster.</summary>
    public static string? FindOtherCluster(LinkInfo link, SourceCluster cluster) =>
        link.SourceClusterId.Length > 0 && link.SourceClusterId != cluster.Id && link.Unpromoted.Any()
            ? $"The source is now cluster {cluster.Id}, but the mirrors are from cluster {link.SourceClusterId}. "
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

        if (mirror.SourceTopicId != Guid.Empty && source.Id != Guid.Empty)
        {
            return source.Id == mirror.SourceTopicId ? null : new(
                MirrorStopReason.SourceRecreated,
                $"The source's topic was re-created: its id is {source.Id}, not {mirror.SourceTopicId}. {Remedy}");
        }

        var partitions = snapshot.Topics[mirror.Topic].Partitions.Length;
        return source.Partitions >= partitions ? null : new(
            MirrorStopReason.SourceRecreated,
            $"The source's topic was re-created: it has {source.Partitions} of {partitions} partitions. {Remedy}",
            IsCertain: false);
    }
}

/// <summary>A reason to stop a mirror.</summary>
/// <param name="IsCertain">False if stale metadata at the source could explain it.</param>
internal sealed record SourceChange(MirrorStopReason Reason, string Message, bool IsCertain = true);
