using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Routing;

/// <summary>The JSON and the names in the catalog entries of AMQP.</summary>
internal static class AmqpValues
{
    public const string QueueKind = "amqp.queue";

    /// <summary>A TTL of 0 means "only for a waiting consumer". Reaching one takes a commit.</summary>
    public const long ZeroTtlMs = 100;

    /// <summary>Ends the virtual host's part of a resource name.</summary>
    private const string HostEnd = "._.";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = RouteJson.Default,
    };

    public static byte[] Encode<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, RouteJson.TypeOf<T>(Json));

    /// <exception cref="JsonException">The value is malformed.</exception>
    public static T Decode<T>(CatalogEntry entry) =>
        JsonSerializer.Deserialize(entry.Value.Span, RouteJson.TypeOf<T>(Json)) ?? throw new JsonException();

    /// <summary>The entry that a queue has if it was declared through AMQP.</summary>
    public static CatalogKey QueueKeyOf(string subscription) =>
        new(QueueKind, AclResourceType.Subscription, subscription);

    /// <summary>Whether the text fits a short string of the protocol.</summary>
    public static bool IsShort(string text) => Encoding.UTF8.GetByteCount(text) <= byte.MaxValue;

    /// <summary>The names in a resource name. One that had to be hashed stays hashed.</summary>
    public static (string VirtualHost, string Name) Split(string resource) =>
        resource.IndexOf(HostEnd, StringComparison.Ordinal) is >= 0 and var end
            ? (resource[..end], resource[(end + HostEnd.Length)..])
            : (QueueNames.DefaultVirtualHost, resource);

    /// <summary>The resource of a name in the virtual host of another resource.</summary>
    public static string Sibling(string resource, string name) =>
        resource.IndexOf(HostEnd, StringComparison.Ordinal) is >= 0 and var end
            ? resource[..end] + HostEnd + Split(QueueNames.Of(name, "any")).Name
            : QueueNames.Of(name);

    /// <summary>The part of a queue's entry that brokers authorize.</summary>
    internal sealed record QueueValue(string? DeadLetterExchange = null);
}
