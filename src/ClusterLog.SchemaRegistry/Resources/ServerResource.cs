using System.Reflection;
using System.Text.Json.Nodes;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.SchemaRegistry.Resources;

/// <summary><c>/v1/metadata</c>: which cluster and which version this is.</summary>
internal static class ServerResource
{
    public static RegistryReply GetId(RegistryCall call) => new JsonObject
    {
        ["scope"] = new JsonObject
        {
            ["path"] = new JsonArray(),
            ["clusters"] = new JsonObject
            {
                ["kafka-cluster"] = $"{call.Broker.ClusterId:x16}",
                ["schema-registry-cluster"] = "schema-registry",
            },
        },
        ["id"] = "",
    };

    public static RegistryReply GetVersion()
    {
        var attribute = typeof(ServerResource).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!;
        var parts = attribute.InformationalVersion.Split('+', 2);
        return new JsonObject { ["version"] = parts[0], ["commitId"] = parts.ElementAtOrDefault(1) ?? "unknown" };
    }
}
