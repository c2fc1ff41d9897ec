using System.Text.Json.Nodes;
using ClusterLog.Protocol.Security;
using static ClusterLog.Amqp.Management.ConnectionPages;

namespace ClusterLog.Amqp.Management;

/// <summary>
/// The connections, channels and consumers of all brokers that answer. Those of other users need Describe on the
/// cluster, as every other list of users' names does.
/// </summary>
internal static class ConnectionResource
{
    /// <summary>About what a listed item takes in memory.</summary>
    private const int ItemBytes = 1 << 10;

    public static async Task<ManagementReply> ListConnectionsAsync(ManagementCall call) =>
        ManagementReply.List(await FindAsync(call, View.Connections));

    public static async Task<ManagementReply> GetConnectionAsync(ManagementCall call) => ManagementReply.Json(
        (await FindAsync(call, View.Connections)).FirstOrDefault() ?? throw ManagementException.NotFound());

    public static async Task<ManagementReply> ListChannelsAsync(ManagementCall call) =>
        ManagementReply.List(await FindAsync(call, View.Channels));

    public static async Task<ManagementReply> GetChannelAsync(ManagementCall call) => ManagementReply.Json(
        (await FindAsync(call, View.Channels)).Find(channel => (string?)channel["name"] == call["channel"])
        ?? throw ManagementException.NotFound());

    public static async Task<ManagementReply> ListConsumersAsync(ManagementCall call) =>
        ManagementReply.List(await FindAsync(call, View.Consumers));

    public static async Task<(int Connections, int Channels)> CountAsync(ManagementCall call)
    {
        var connections = await FindAsync(call, View.Counts);
        return (connections.Count, connections.Sum(static one => (int)one["channels"]!));
    }

    private static async Task<List<JsonObject>> FindAsync(ManagementCall call, View view)
    {
        var seesAll =
            call.Broker.Allows(call.Lease.Caller, AclResourceType.Cluster, SecurityNames.Any, AclOperation.Describe);
        var user = seesAll ? null : call.Lease.User;
        var local = new ConnectionPages(call.Gateway, call.Options.Node);
        List<JsonObject> items = [];
        foreach (var broker in call.Broker.Peers.Brokers.Append(call.Options.BrokerId).Order())
        {
            for (var after = ""; after is not null;)
            {
                var query = new Query(view, call.VirtualHostName, user, call.FindName("connection"), after);
                var page = broker == call.Options.BrokerId
                    ? local.Read(query)
                    : await call.Broker.Peers.AskAsync<Page>(broker, Subject, query, call.Aborted);
                call.Reserve(ItemBytes * (page?.Items.Count ?? 0));
                items.AddRange(page?.Items ?? []);
                after = page?.Next;
            }
        }

        return items;
    }
}
