using System.Text.Json.Nodes;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Management;

/// <summary>The brokers, as RabbitMQ's nodes.</summary>
internal static class NodeResource
{
    public static async Task<ManagementReply> ListAsync(ManagementCall call) =>
        ManagementReply.List(await DescribeAllAsync(call));

    public static async Task<ManagementReply> GetAsync(ManagementCall call) => ManagementReply.Json(
        (await DescribeAllAsync(call)).FirstOrDefault(node => (string?)node["name"] == call["name"])
        ?? throw ManagementException.NotFound());

    private static async Task<IEnumerable<JsonObject>> DescribeAllAsync(ManagementCall call) =>
        (await call.Admin.GetClusterStatusAsync(call.Aborted)).Brokers.Select(broker => Describe(call, broker));

    private static JsonObject Describe(ManagementCall call, BrokerStatus broker)
    {
        var node = new JsonObject
        {
            ["name"] = ManagementOptions.NodeOf(broker.Id.Value),
            ["type"] = "disc",
            ["running"] = broker.IsReachable,
            ["being_drained"] = broker.IsDraining,
        };
        if (broker.Uptime is { } uptime)
        {
            node["uptime"] = (long)uptime.TotalMilliseconds;
            node["disk_free_alarm"] = call.Options.FindFullDisks().Contains(broker.Id.Value);
            node["rates_mode"] = "basic";
        }

        return node;
    }
}
