using System.Globalization;
using System.Text.Json.Nodes;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Management;

/// <summary>RabbitMQ's health checks. A failed one answers 503.</summary>
internal static class HealthChecks
{
    private const string NoListener = "No active listener";

    /// <summary>Like RabbitMQ 4's aliveness test, it declares and publishes nothing.</summary>
    public static async Task<ManagementReply> InServiceAsync(ManagementCall call) =>
        Result(await call.Broker.TrySyncAsync(), "This broker cannot reach the controller", []);

    public static ManagementReply Alarms(ManagementCall call) => Alarms(call.Options.FindFullDisks());

    public static ManagementReply LocalAlarms(ManagementCall call) =>
        Alarms([.. call.Options.FindFullDisks().Where(id => id == call.Options.BrokerId)]);

    public static ManagementReply PortListener(ManagementCall call)
    {
        var port = ushort.TryParse(call["port"], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw JsonBody.Invalid("port", "a port number");
        var ports = call.Options.Listeners.Select(static listener => listener.Port).ToList();
        var isActive = ports.Contains(port);
        return Result(isActive, NoListener, new()
        {
            [isActive ? "port" : "missing"] = port,
            ["ports"] = new JsonArray([.. ports]),
        });
    }

    public static ManagementReply ProtocolListener(ManagementCall call)
    {
        var active = call.Options.Listeners.Select(static listener => listener.Protocol).Distinct().ToList();
        var missing = call["names"].Split(',').Select(ProtocolOf).Except(active).ToList();
        var details = new JsonObject { ["protocols"] = new JsonArray([.. active]) };
        if (missing.Count > 0)
        {
            details["missing"] = new JsonArray([.. missing]);
        }

        return Result(missing.Count == 0, NoListener, details);
    }

    /// <summary>Fails if a partition or the metadata would lose its majority without this broker.</summary>
    public static async Task<ManagementReply> QuorumCriticalAsync(ManagementCall call)
    {
        var status = await call.Admin.GetClusterStatusAsync(call.Aborted);
        JsonNode[] critical =
        [
            .. from raft in status.Groups
               where NeedsBroker(raft, call.Options.BrokerId)
               let name = raft.Topic is null ? "metadata" : $"{raft.Topic}/{raft.Partition}"
               select new JsonObject
               {
                   ["name"] = name,
                   ["readable_name"] = name,
                   ["virtual_host"] = "(not applicable)",
                   ["type"] = "quorum",
               },
        ];
        return Result(
            critical.Length == 0,
            "There are partitions that would lose their majority if this broker stopped",
            critical.Length == 0 ? [] : new() { ["queues"] = new JsonArray(critical) });
    }

    private static bool NeedsBroker(GroupStatus group, int broker)
    {
        if (group.Leader is not { } leader)
        {
            return group.Replicas.Any(replica => replica.BrokerId.Value == broker);
        }

        var voters = 1 + group.Followers.Count(static follower => follower.IsVoter);
        var inSync = group.Followers.Where(static follower => follower.IsInSync)
            .Select(static follower => follower.BrokerId.Value)
            .Append(leader.Value)
            .ToList();

        // A single replica has no majority to protect, and would fail the check forever.
        return voters > 1 && inSync.Contains(broker) && inSync.Count - 1 <= voters / 2;
    }

    private static string ProtocolOf(string name) => name.ToLowerInvariant() switch
    {
        "amqp091" or "amqp0-9-1" => "amqp",
        "amqps" => "amqp/ssl",
        var other => other,
    };

    private static ManagementReply Alarms(IReadOnlyList<int> brokers)
    {
        JsonNode[] alarms =
        [
            .. from id in brokers
               select new JsonObject { ["node"] = ManagementOptions.NodeOf(id), ["resource"] = "disk" },
        ];
        return Result(
            alarms.Length == 0,
            "There are alarms in effect",
            alarms.Length == 0 ? [] : new() { ["alarms"] = new JsonArray(alarms) });
    }

    private static ManagementReply Result(bool isHealthy, string reason, JsonObject details)
    {
        details["status"] = isHealthy ? "ok" : "failed";
        if (!isHealthy)
        {
            details["reason"] = reason;
        }

        return new(isHealthy ? 200 : 503, details);
    }
}
