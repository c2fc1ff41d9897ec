using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// The exchange to which brokers forward a queue's dead letters; without one they are dropped. It is stored as JSON
/// under the buffer, which is the queue's dead-letter topic.
/// </summary>
/// <param name="VirtualHost">That of the queue and the exchange.</param>
/// <param name="Queue">The name that the user gave the queue.</param>
/// <param name="Exchange">Empty for the default exchange.</param>
/// <param name="RoutingKey">Replaces the letter's routing keys, if set.</param>
internal sealed record DeadLetterRoute(string VirtualHost, string Queue, string? Exchange, string? RoutingKey)
{
    public const string Kind = "amqp.dead-letters";

    /// <summary>What a buffer's name has between its queue's name and a random id.</summary>
    public const string BufferMarker = "._dlx-";

    /// <summary>Whether a letter that reaches no queue stays in the buffer, instead of being dropped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsUnroutable { get; init; }

    public static CatalogKey KeyOf(string buffer) => new(Kind, AclResourceType.Subscription, buffer);

    /// <summary>The stored name of a buffer's queue; null for any other name.</summary>
    public static string? QueueOf(string buffer) =>
        buffer.LastIndexOf(BufferMarker, StringComparison.Ordinal) is > 0 and var end ? buffer[..end] : null;

    /// <summary>Null for a missing or malformed entry.</summary>
    public static DeadLetterRoute? Of(CatalogEntry? entry)
    {
        try
        {
            return entry is null ? null : AmqpValues.Decode<DeadLetterRoute>(entry);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
