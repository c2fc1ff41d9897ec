using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>The metadata of a schema, which is part of its identity.</summary>
internal static class SchemaMetadata
{
    private const string VersionProperty = "confluent:version";

    /// <summary>Sorts keys and drops null and empty members. Returns an empty string if nothing remains.</summary>
    /// <exception cref="SchemaException">It is too large or is not a JSON object.</exception>
    public static string Normalize(string json)
    {
        if (json.Length == 0)
        {
            return json;
        }

        try
        {
            using var document = JsonDocument.Parse(Limit(json));
            if (document.RootElement.ValueKind is not (JsonValueKind.Object or JsonValueKind.Null))
            {
                throw new SchemaException("Its metadata must be a JSON object.");
            }

            var output = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(output, SchemaConverter.JsonOptions))
            {
                Write(writer, document.RootElement);
            }

            return IsEmpty(document.RootElement) ? "" : Limit(Encoding.UTF8.GetString(output.WrittenSpan));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new SchemaException($"Its metadata is not valid JSON: {error.Message}", error);
        }
    }

    /// <summary>Stored metadata as another version inherits it. Confluent may keep the number in a property.</summary>
    public static string ForVersion(string json, int number)
    {
        if (!json.Contains(VersionProperty, StringComparison.Ordinal))
        {
            return json;
        }

        try
        {
            var metadata = JsonNode.Parse(json)!;
            if (metadata["properties"] is JsonObject properties && properties.ContainsKey(VersionProperty))
            {
                properties[VersionProperty] = $"{number}";
            }

            return Normalize(metadata.ToJsonString());
        }
        catch (ArgumentException)
        {
            // It has a key twice, so Confluent did not write it.
            return json;
        }
    }

    /// <summary>Metadata without a version number also finds a version to which Confluent has added one.</summary>
    public static string AddVersion(string json, int number)
    {
        try
        {
            var metadata = JsonNode.Parse(json)!;
            metadata["properties"] ??= new JsonObject();
            if (metadata["properties"] is JsonObject properties)
            {
                properties[VersionProperty] ??= $"{number}";
            }

            return Normalize(metadata.ToJsonString());
        }
        catch (Exception error) when (error is ArgumentException or SchemaException)
        {
            // It has a key twice or no room for the number, so no such version is stored.
            return json;
        }
    }

    private static string Limit(string json) => Encoding.UTF8.GetByteCount(json) <= SchemaStoreLimits.MetadataBytesMax
        ? json
        : throw new SchemaException($"Its metadata has more than {SchemaStoreLimits.MetadataBytesMax} bytes.");

    private static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(static member => IsEmpty(member.Value)),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        _ => value.ValueKind == JsonValueKind.Null,
    };

    private static void Write(Utf8JsonWriter writer, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Object)
        {
            value.WriteTo(writer);
            return;
        }

        writer.WriteStartObject();
        var members = value.EnumerateObject().Where(static member => !IsEmpty(member.Value));
        foreach (var member in members.OrderBy(static member => member.Name, StringComparer.Ordinal))
        {
            writer.WritePropertyName(member.Name);
            Write(writer, member.Value);
        }

        writer.WriteEndObject();
    }
}
