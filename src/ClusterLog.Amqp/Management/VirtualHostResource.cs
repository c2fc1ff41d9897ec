using System.Text.Json.Nodes;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>Virtual hosts are namespaces, which exist without being created.</summary>
internal static class VirtualHostResource
{
    public const string TypeField = "default_queue_type";

    public static async Task<ManagementReply> ListAsync(ManagementCall call)
    {
        var queues = await Inventory.QueuesAsync(call);
        var byHost = queues.ToLookup(static queue => queue.VirtualHost);
        var names = Inventory.VirtualHostsOf(call, queues, await Inventory.RoutesAsync(call));
        return ManagementReply.List(names.Select(name => Describe(call, name, [.. byHost[name]])));
    }

    public static async Task<ManagementReply> GetAsync(ManagementCall call) =>
        ManagementReply.Json(Describe(call, call.Host.Name, await Inventory.QueuesAsync(call)));

    /// <summary>Stores only the default queue type, so a request that does not change it needs no rights.</summary>
    public static async Task<ManagementReply> PutAsync(ManagementCall call)
    {
        var (host, body) = (call.Host, call.Body);
        if (body.Flag("tracing", false) || body.Flag("protected_from_deletion", false))
        {
            throw ManagementException.BadRequest("'tracing' and 'protected_from_deletion' are not supported");
        }

        // RabbitMQ's console uses the second name.
        var wanted = VirtualHostDefinition.Parse(host.Name, body.Text(TypeField) ?? body.Text("defaultqueuetype"));
        if (wanted is not null && wanted.DefaultQueueType != host.DefaultQueueType)
        {
            await PolicyResource.CommitAsync(call, wanted.ToChange());
        }

        return ManagementReply.NoContent;
    }

    /// <summary>Empty unless the caller may describe the whole virtual host, or sees a queue in it.</summary>
    public static JsonObject Metadata(VirtualHost host, bool seesQueue) =>
        seesQueue || host.Names.Shows(AclResourceType.Subscription, PolicyEntries.ScopeOfHost(host.Name))
            ? new JsonObject { [TypeField] = host.DefaultQueueType }
            : [];

    private static JsonObject Describe(ManagementCall call, string name, IReadOnlyList<QueueSummary> queues)
    {
        var metadata = Metadata(call.HostOf(name), queues.Count > 0);
        var partitions = queues.SelectMany(static queue => queue.Partitions).ToList();
        var host = new JsonObject
        {
            ["name"] = name,
            ["description"] = "",
            ["tags"] = new JsonArray(),
            [TypeField] = (string?)metadata[TypeField] ?? "undefined",
            ["metadata"] = metadata,
            ["tracing"] = false,
            ["message_stats"] = QueueStatistics.RatesOf(partitions),
        };
        return QueueStatistics.AddCounts(host, QueueStatistics.DepthOf(partitions));
    }
}
