using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Topology;

/// <summary>Stores definitions in the catalog as JSON.</summary>
internal static class Definitions
{
    private static readonly ConditionalWeakTable<CatalogEntry, object?> Parsed = [];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        IgnoreReadOnlyProperties = true,
    };

    public static byte[] Encode<T>(T definition) => JsonSerializer.SerializeToUtf8Bytes(definition, Json);

    /// <summary>Null for a missing entry, and for a malformed one, which a native client can write.</summary>
    public static T? Decode<T>(CatalogEntry? entry)
        where T : class => entry is null ? null : (T?)Parsed.GetValue(entry, static entry =>
        {
            try
            {
                return JsonSerializer.Deserialize<T>(entry.Value.Span, Json);
            }
            catch (Exception error) when (error is JsonException or AmqpException)
            {
                return null;
            }
        });

    /// <summary>Fails unless a redeclaration equals the current definition.</summary>
    public static void RequireEquivalent<T>(string what, T received, T current, Func<T, T> hideNames)
    {
        if (!Equals(received, current))
        {
            var (given, _) = JsonSerializer.SerializeToElement(received, Json).EnumerateObject()
                .Zip(JsonSerializer.SerializeToElement(current, Json).EnumerateObject())
                .First(static pair => !JsonElement.DeepEquals(pair.First.Value, pair.Second.Value));
            var kept = JsonSerializer.SerializeToElement(hideNames(current), Json).GetProperty(given.Name);
            throw AmqpException.Precondition(
                $"inequivalent arg '{ArgumentName(given.Name)}' for {what}: "
                + $"received {ArgumentValue(given.Value)} "
                + $"but current is {ArgumentValue(kept)}");
        }
    }

    /// <summary>The name that AMQP clients know a stored field by.</summary>
    private static string ArgumentName(string field) => field switch
    {
        "type" or "durable" or "exclusive" or "internal" => field,
        "autoDelete" => "auto_delete",
        "alternateExchange" => "alternate-exchange",
        _ => $"x-{JsonNamingPolicy.KebabCaseLower.ConvertName(field)}",
    };

    private static string ArgumentValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => "none",
        JsonValueKind.String => $"'{value.GetString()}'",
        _ => $"'{value.GetRawText()}'",
    };
}
