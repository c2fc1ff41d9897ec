using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Gateways.Sessions;

internal static class LineageLookup
{
    /// <summary>The lineage for the id of a record that was just delivered or stored; null if there is none.</summary>
    public static async ValueTask<TopicLineage?> GetLineageAsync(
        this ILocalBroker broker, string topic, CancellationToken cancellationToken)
    {
        // A mirror neither delivers nor stores records, so the partition's leader knows of a promotion before us.
        if (broker.IsMirror(topic) && !await broker.TrySyncAsync().WaitAsync(cancellationToken))
        {
            throw new ClusterLogException(
                ErrorCode.MetadataNotAvailable, $"This broker does not know yet that topic '{topic}' was promoted.");
        }

        return broker.LineageOf(topic);
    }
}
