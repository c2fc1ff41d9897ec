using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Control;

/// <summary>Decides whether a source topic can get a mirror, for discovery and for the check. Pure.</summary>
internal static class MirrorPlan
{
    /// <summary>False if this cluster has the records already, through another link or as their origin.</summary>
    public static bool IsWanted(SourceTopic topic, MetadataSnapshot snapshot) =>
        !IsMirrorOfThisCluster(topic, snapshot) && !IsCopiedByAnotherLink(topic, snapshot);

    /// <summary>Why a topic that the link does not copy yet cannot get a mirror; null if it can.</summary>
    /// <remarks>A local topic with its name still has to pass a <see cref="TopicAdoption"/>.</remarks>
    public static LinkFinding? FindObstacle(SourceTopic topic, MetadataSnapshot snapshot)
    {
        var local = snapshot.Topics.GetValueOrDefault(topic.Name);
        var message = IsMirrorOfThisCluster(topic, snapshot)
            ? "At the source it is a mirror of this cluster's topic, so copying it would form a loop. It is copied "
                + "once it is promoted there."
            : local is null || MirrorRules.MayAdopt(snapshot, local) ? null
            : local.Config.IsMirror ? $"It is not copied, because link '{local.Config.MirrorLink}' has a mirror "
                + "with this name."
            : "It is not copied, because this cluster has a topic with this name. Delete that, or exclude the topic.";
        if (local is not null && IsCopiedByAnotherLink(topic, snapshot))
        {
            message ??= "It is not copied, because another link has copied and promoted it.";
        }

        var severity = IsWanted(topic, snapshot) ? FindingSeverity.Error : FindingSeverity.Warning;
        return message is null ? null : new(severity, "topic", topic.Name, message);
    }

    // A recovery from a lost majority changes a cluster's id.
    public static bool IsMirrorOfThisCluster(SourceTopic topic, MetadataSnapshot snapshot) =>
        topic.MirrorOf.Length > 0
        && snapshot.Recoveries.Select(static recovery => recovery.FormerClusterId).Append(snapshot.ClusterId)
            .Any(id => topic.MirrorOf == $"{id:x16}");

    private static bool IsCopiedByAnotherLink(SourceTopic topic, MetadataSnapshot snapshot) =>
        topic.Id != Guid.Empty
        && snapshot.Topics.ContainsKey(topic.Name)
        && snapshot.Links.Values.Any(link => link.Mirrors.GetValueOrDefault(topic.Name)?.SourceTopicId == topic.Id);
}
