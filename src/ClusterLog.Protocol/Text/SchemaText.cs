using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Protocol.Text;

/// <summary>A schema's text for people to read.</summary>
internal static class SchemaText
{
    private const int DepthMax = 256;

    // Indenting multiplies the size of deeply nested text.
    private const int IndentBytesMax = 8 << 20;

    private static readonly JsonWriterOptions Indented = new()
    {
        Indented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Indents JSON, and escapes control characters other than line breaks.</summary>
    public static string Pretty(string schema)
    {
        var text = (TryIndent(Encoding.UTF8.GetBytes(schema)) ?? schema).TrimEnd();
        var lines = text.Replace("\t", "  ", StringComparison.Ordinal).Split('\n');
        return string.Join('\n', lines.Select(static line => PrintableText.Escape(line.TrimEnd('\r'))));
    }

    /// <summary>What changed in the text, the references and the metadata.</summary>
    public static List<DiffLine> Changes(SchemaDefinition before, SchemaDefinition after) =>
        LineDiff.Changes(WithAttachments(before), WithAttachments(after));

    private static string WithAttachments(SchemaDefinition schema)
    {
        var references = schema.References.Select(static one => $"\nreference {SchemaWords.OfReference(one)}");
        var metadata = schema.Metadata.Length > 0 ? $"\nmetadata {Pretty(schema.Metadata)}" : "";
        return Pretty(schema.Text) + Pretty(string.Concat(references)) + metadata;
    }

    private static string? TryIndent(byte[] json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DepthMax });
            for (var indentBytes = 0; reader.Read(); indentBytes += 2 * reader.CurrentDepth)
            {
                if (indentBytes > IndentBytesMax)
                {
                    return null;
                }
            }

            using var document = JsonDocument.Parse(json, new() { MaxDepth = DepthMax });
            var output = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(output, Indented))
            {
                document.WriteTo(writer);
            }

            return Encoding.UTF8.GetString(output.WrittenSpan);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Protobuf is not JSON.
            return null;
        }
    }
}
