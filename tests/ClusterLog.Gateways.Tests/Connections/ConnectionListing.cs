using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;

namespace ClusterLog.Gateways.Tests.Connections;

internal static class ConnectionListing
{
    /// <summary>Lists until every broker answers and the connections meet a condition.</summary>
    public static async Task<IReadOnlyList<ConnectionDescription>> UntilConnectionsAsync(
        this Admin admin, ConnectionFilter filter, Predicate<IReadOnlyList<ConnectionDescription>> condition)
    {
        ConnectionList list = new();
        await GatewayCluster.UntilAsync(async () =>
        {
            list = await admin.Connections.ListAsync(filter, GatewayCluster.Cancellation);
            return list.Unanswered.Count == 0 && condition(list.Connections);
        });
        return list.Connections;
    }

    public static bool Has(this IEnumerable<ConnectionDescription> connections, ConnectionUse use) =>
        connections.Any(one => one.Uses.Contains(use));
}
