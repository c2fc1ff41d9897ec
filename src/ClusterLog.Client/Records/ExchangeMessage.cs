using System.Text.Json.Nodes;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A message for an AMQP exchange.</summary>
/// <param name="Exchange">The name. The default exchange, "", routes to the queue that the routing key names.</param>
/// <param name="Body">The value of each copy.</param>
public sealed record ExchangeMessage(string Exchange, ReadOnlyMemory<byte> Body)
{
    /// <summary>The exchange's virtual host; default <c>/</c>.</summary>
    public string VirtualHost { get; init; } = QueueNames.DefaultVirtualHost;

    /// <summary>What the bindings match; up to 255 bytes.</summary>
    public string RoutingKey { get; init; } = "";

    /// <summary>The application's headers. Strings, numbers, booleans, arrays and objects keep their types.</summary>
    public JsonObject Headers { get; init; } = [];

    /// <summary>AMQP properties by RabbitMQ's names, such as <c>content_type</c> and <c>priority</c>.</summary>
    public IDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();
}
