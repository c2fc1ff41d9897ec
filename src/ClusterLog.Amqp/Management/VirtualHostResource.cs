using System.Text.Json.Nodes;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Management;

/// <summary>Virtual hosts are namespaces, which exist without being created.</summary>
internal static class VirtualHostResource
{
    public static async Task<ManagementReply> ListAsync(ManagementCall call)
    {
        var queues = await Inventory.QueuesAsync(call);
        var byHost = queues.ToLookup(static queue => queue.VirtualHost);
        var names = Inventory.VirtualHostsOf(call, queues, await Inventory.RoutesAsync(call));
        return ManagementReply.List(names.Select(name => Describe(name, byHost[name])));
    }

    public static async Task<ManagementReply> GetAsync(ManagementCall call) =>
        ManagementReply.Json(Describe(call.Host.Name, await Inventory.QueuesAsync(call)));

    /// <summary>Only checks the name, so that scripts that begin by creating their virtual host work.</summary>
    public static ManagementReply Put(ManagementCall call)
    {
        _ = call.Host;
        return call.Body.Flag("tracing", false) || call.Body.Flag("protected_from_deletion", false)
            ? throw ManagementException.BadRequest("'tracing' and 'protected_from_deletion' are not supported")
            : ManagementReply.NoContent;
    }

    private static JsonObject Describe(string name, IEnumerable<QueueSummary> queues)
    {
        var partitions = queues.SelectMany(static queue => queue.Partitions).ToList();
        var host = new JsonObject
        {
            ["name"] = name,
            ["description"] = "",
            ["tags"] = new JsonArray(),
            ["tracing"] = false,
            ["message_stats"] = QueueStatistics.RatesOf(partitions),
        };
        return QueueStatistics.AddCounts(host, QueueStatistics.DepthOf(partitions));
    }
}
