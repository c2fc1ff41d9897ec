using System.Text.Json.Nodes;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>The routes that describe the cluster and the caller.</summary>
internal static class ClusterResource
{
    /// <summary>The RabbitMQ release whose behavior the gateway follows. Clients choose features by it.</summary>
    public const string RabbitMqVersion = "4.2.0";

    private static readonly string ProductVersion = typeof(ClusterResource).Assembly.GetName().Version!.ToString(3);

    private static readonly (string Name, string Description)[] Flags =
    [
        ("implicit_default_bindings", "Default bindings are implicit"),
        ("quorum_queue", "Every queue is replicated"),

        // NServiceBus takes this flag to mean that its delays are safe, and does not start without it.
        ("stream_queue", "Queues dead-letter at least once. The stream protocol is not supported"),
    ];

    public static async Task<ManagementReply> OverviewAsync(ManagementCall call)
    {
        var (queues, routes) = (await Inventory.QueuesAsync(call), await Inventory.RoutesAsync(call));
        var partitions = queues.SelectMany(static queue => queue.Partitions).ToList();
        var (connections, channels) = await ConnectionResource.CountAsync(call);
        var builtIn = Inventory.VirtualHostsOf(call, queues, routes)
            .Sum(host => ExchangeResource.BuiltIn(call, host).Count());
        return ManagementReply.Json(new JsonObject
        {
            ["product_name"] = "ClusterLog",
            ["product_version"] = ProductVersion,
            ["rabbitmq_version"] = RabbitMqVersion,
            ["management_version"] = RabbitMqVersion,
            ["erlang_version"] = "",
            ["erlang_full_version"] = "",
            ["cluster_name"] = call.Options.ClusterName,
            ["node"] = call.Options.Node,
            ["rates_mode"] = "basic",
            ["disable_stats"] = false,
            ["message_stats"] = QueueStatistics.RatesOf(partitions),
            ["queue_totals"] = QueueStatistics.AddCounts([], QueueStatistics.DepthOf(partitions)),
            ["object_totals"] = new JsonObject
            {
                ["connections"] = connections,
                ["channels"] = channels,
                ["queues"] = queues.Count,
                ["exchanges"] = builtIn + routes.OfType<ExchangeDefinition>().Count(),
                ["consumers"] = queues.Sum(static queue => queue.Depth.Consumers),
            },
            ["listeners"] = new JsonArray([.. call.Options.Listeners.Select(listener => new JsonObject
            {
                ["node"] = call.Options.Node,
                ["protocol"] = listener.Protocol,
                ["ip_address"] = listener.Host,
                ["port"] = listener.Port,
            })]),
        });
    }

    public static ManagementReply Version(ManagementCall _) => ManagementReply.Json(RabbitMqVersion);

    public static ManagementReply Name(ManagementCall call) =>
        ManagementReply.Json(new JsonObject { ["name"] = call.Options.ClusterName });

    /// <summary>The tag only describes the caller's ACLs on the cluster. It grants nothing.</summary>
    public static ManagementReply WhoAmI(ManagementCall call)
    {
        var tag = May(AclOperation.Alter) ? "administrator" : May(AclOperation.Describe) ? "monitoring" : "management";
        return ManagementReply.Json(new JsonObject { ["name"] = call.User, ["tags"] = new JsonArray(tag) });

        bool May(AclOperation operation) =>
            call.Broker.Allows(call.Lease.Caller, AclResourceType.Cluster, SecurityNames.Any, operation);
    }

    public static ManagementReply FeatureFlags(ManagementCall _) => ManagementReply.List(
        Flags.Select(static flag => new JsonObject
        {
            ["name"] = flag.Name,
            ["desc"] = flag.Description,
            ["doc_url"] = "",
            ["state"] = "enabled",
            ["stability"] = "required",
            ["provided_by"] = "clusterlog",
        }));
}
