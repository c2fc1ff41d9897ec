using ClusterLog.Protocol;

namespace ClusterLog.Client.Metadata;

/// <summary>Compares topic ids. An empty id is unknown, and may be that of any topic.</summary>
internal static class TopicIds
{
    public static bool Differ(Guid left, Guid right) => left != right && left != Guid.Empty && right != Guid.Empty;

    /// <summary>Throws <see cref="ErrorCode.TopicRecreated"/> if offsets of one topic are about to be used in another.</summary>
    public static void RequireSame(string topic, Guid expected, Guid found)
    {
        if (Differ(expected, found))
        {
            throw new ClusterLogException(
                ErrorCode.TopicRecreated,
                $"Topic '{topic}' has id {found}, and the offsets belong to id {expected}: the topic was deleted and created "
                + "again, or this is another cluster.");
        }
    }
}
