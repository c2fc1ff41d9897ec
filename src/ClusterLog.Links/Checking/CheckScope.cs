using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Control;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Checking;

/// <summary>Sorts the source's topics by what a check asks: what would be copied, or what was left behind.</summary>
internal sealed class CheckScope
{
    /// <param name="link">Null if it is only planned.</param>
    public CheckScope(SourceCluster cluster, LinkInfo? link, MetadataSnapshot local)
    {
        HasEnded = link is { IsEnding: true } && !link.Unpromoted.Any();
        foreach (var topic in cluster.Topics)
        {
            var mirror = link?.Mirrors.GetValueOrDefault(topic.Name);
            var isOpen = mirror is null ? link is null or { AddsTopics: true } : mirror.State != MirrorState.Promoted;
            if (isOpen)
            {
                Open.Add(topic.Name);
                continue;
            }

            // After a failback, the source's records come from this cluster.
            if (MirrorPlan.IsMirrorOfThisCluster(topic, local)
                || (mirror is null && !MirrorPlan.IsWanted(topic, local)))
            {
                continue;
            }

            Closed.Add(topic);
            if (mirror is not null && IsSameTopic(mirror, topic) && local.Topics.ContainsKey(topic.Name))
            {
                Promoted.Add(topic.Name);
            }
        }
    }

    /// <summary>Whether the whole link is promoted, so that it copies nothing more.</summary>
    public bool HasEnded { get; }

    /// <summary>The topics that the link copies, or will try to.</summary>
    public HashSet<string> Open { get; } = [];

    /// <summary>The topics whose new records stay at the source.</summary>
    public List<SourceTopic> Closed { get; } = [];

    /// <summary>The closed topics that exist here, and whose copied offsets mean the same on both sides.</summary>
    public HashSet<string> Promoted { get; } = [];

    public static bool IsSameTopic(MirrorInfo mirror, SourceTopic topic) => SourceIdentity.HasSameHistory(mirror)
        && (mirror.SourceTopicId == topic.Id || mirror.SourceTopicId == Guid.Empty || topic.Id == Guid.Empty)
        && topic.Partitions >= mirror.Fenced.Length;
}
