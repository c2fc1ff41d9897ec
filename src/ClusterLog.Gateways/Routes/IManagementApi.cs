using System.Text.Json.Nodes;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Gateways.Routes;

/// <summary>RabbitMQ's management API without its listener. It exists while the AMQP gateway is on.</summary>
internal interface IManagementApi
{
    /// <summary>The size limit of <c>definitions.json</c>.</summary>
    const int DefinitionsBytesMax = 16 << 20;

    /// <param name="target">The encoded path after <c>/api/</c>, and the query.</param>
    /// <returns>The response's body. That of an error has <c>error</c> and <c>reason</c>.</returns>
    Task<JsonNode?> CallAsync(
        GatewayCaller caller, string method, string target, byte[] body, CancellationToken cancellationToken);
}
