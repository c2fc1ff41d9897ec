using System.Buffers;
using System.Text;
using System.Text.Json;
using ClusterLog.Schemas.Formats.Avro;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

/// <summary>Shorthand for tests. Single quotes in JSON stand for double quotes.</summary>
internal static class AvroText
{
    public static string Json(string text) => text.Replace('\'', '"');

    public static AvroSchema Parse(string text, params string[] references) =>
        AvroSchema.Parse(Json(text), [.. references.Select((json, at) => new ReferencedSchema($"r{at}", Json(json)))]);

    public static string Record(string fields, string name = "R") =>
        $"{{'type':'record','name':'{name}','fields':[{fields}]}}";

    public static string Decode(AvroSchema schema, byte[] payload)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            schema.Decode(payload, writer);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static byte[] Encode(AvroSchema schema, string json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        schema.Encode(JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = 1_000 }), null, buffer);
        return buffer.WrittenSpan.ToArray();
    }
}
