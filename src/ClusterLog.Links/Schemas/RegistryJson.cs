using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Schemas;

/// <summary>
/// Reads the responses of Confluent's REST API. Unknown fields are ignored, and anything else that is unexpected throws
/// <see cref="InvalidDataException"/>.
/// </summary>
internal static class RegistryJson
{
    public static List<string> ReadSubjects(ReadOnlyMemory<byte> body) =>
        Read(body, static json => json.EnumerateArray().Select(TextOf).ToList());

    public static List<int> ReadNumbers(ReadOnlyMemory<byte> body) =>
        Read(body, static json => json.EnumerateArray().Select(NumberOf).ToList());

    public static List<(string Subject, int Number)> ReadUses(ReadOnlyMemory<byte> body) =>
        Read(body, static json => json.EnumerateArray().Select(PlaceOf).ToList());

    public static SourceSchema ReadVersion(ReadOnlyMemory<byte> body) => Read(body, static json =>
    {
        var format = Find(json, "schemaType") is { } type ? NameOf<SchemaFormat>(type) : SchemaFormat.Avro;
        var schema = new SchemaDefinition(format, TextOf(json.GetProperty("schema")))
        {
            References = [.. Find(json, "references")?.EnumerateArray().Select(ReferenceOf) ?? []],
            Metadata = Find(json, "metadata")?.GetRawText() ?? "",
        };
        var (subject, number) = PlaceOf(json);
        var guid = Find(json, "guid")?.GetGuid() ?? Guid.Empty;
        var hasRules = Find(json, "ruleSet")?.EnumerateObject()
            .Any(static rules => rules.Value.ValueKind == JsonValueKind.Array && rules.Value.GetArrayLength() > 0);
        return new SourceSchema(new(subject, number, NumberOf(json.GetProperty("id")), guid, schema), hasRules is true);
    });

    public static SchemaConfig ReadConfig(ReadOnlyMemory<byte> body) => Read(body, static json => new SchemaConfig
    {
        Compatibility = (Find(json, "compatibilityLevel") ?? Find(json, "compatibility")) is { } level
            ? NameOf<SchemaCompatibility>(level)
            : null,
        Normalize = Find(json, "normalize")?.GetBoolean(),
    });

    private static T Read<T>(ReadOnlyMemory<byte> body, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            return read(document.RootElement);
        }
        catch (Exception error)
            when (error is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new InvalidDataException("The response is not in the format of Confluent's schema registry.", error);
        }
    }

    private static JsonElement? Find(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static string TextOf(JsonElement json) =>
        json.GetString() is { Length: > 0 } text ? text : throw new InvalidDataException("A name or text is empty.");

    private static int NumberOf(JsonElement json) => json.GetInt32() is > 0 and var number
        ? number
        : throw new InvalidDataException($"An id or version must be positive; found {json.GetInt32()}.");

    private static (string Subject, int Number) PlaceOf(JsonElement json) =>
        (TextOf(json.GetProperty("subject")), NumberOf(json.GetProperty("version")));

    private static SchemaReference ReferenceOf(JsonElement json) => new(
        TextOf(json.GetProperty("name")), TextOf(json.GetProperty("subject")), json.GetProperty("version").GetInt32());

    private static T NameOf<T>(JsonElement json)
        where T : struct, Enum
    {
        var name = TextOf(json).Replace("_", "", StringComparison.Ordinal);
        return name.All(char.IsAsciiLetter) && Enum.TryParse<T>(name, ignoreCase: true, out var value)
            ? value
            : throw new InvalidDataException($"'{PrintableText.Shorten(TextOf(json))}' is not supported.");
    }
}
