using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>
/// Configuration fields that ask for fewer checks than the registry always makes. They are stored as one JSON object
/// and reported back, so that tools which compare configurations see no difference.
/// </summary>
internal static class ConfigHints
{
    private const string Policy = "compatibilityPolicy";
    private static readonly string[] Flags = ["validateRules", "validateNewSchemas"];

    /// <summary>Null if the request has none.</summary>
    public static string? Read(RequestJson json) => ToText(Flags
        .Select(name => KeyValuePair.Create(name, (JsonNode?)json.Flag(name)))
        .Append(new(Policy, json.Text(Policy))));

    public static string? Merge(string? stored, string update) =>
        ToText(FieldsOf(update).UnionBy(FieldsOf(stored), static field => field.Key));

    /// <summary>A native client can store any text, so only the known fields are returned.</summary>
    public static IEnumerable<KeyValuePair<string, JsonNode?>> FieldsOf(string? hints)
    {
        try
        {
            return (JsonNode.Parse(hints ?? "{}") as JsonObject ?? [])
                .Where(static field => field.Key == Policy || Flags.Contains(field.Key))
                .Select(static field => KeyValuePair.Create(field.Key, field.Value?.DeepClone()))
                .ToList();
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            return [];
        }
    }

    private static string? ToText(IEnumerable<KeyValuePair<string, JsonNode?>> fields) =>
        new JsonObject(fields.Where(static field => field.Value is not null)) is { Count: > 0 } json
            ? json.ToJsonString()
            : null;
}
