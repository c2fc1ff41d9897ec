using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Lists the connection that carries a member's heartbeats among the consumers of its topics.</summary>
internal static class GroupUses
{
    public static void Record(ServiceRequest request, string group, IEnumerable<string> topics)
    {
        var existing = request.Services.Metadata.Snapshot.Topics;
        foreach (var topic in topics.Where(existing.ContainsKey))
        {
            request.Caller.Uses?.Record(ResourceUse.Consumer(topic, group));
        }
    }
}
