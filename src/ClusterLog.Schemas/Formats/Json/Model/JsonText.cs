using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>Reads and writes JSON text.</summary>
internal static class JsonText
{
    private const int QuotedLengthMax = 100;

    public static JsonElement ParseSchema(string text, string subject)
    {
        if (Encoding.UTF8.GetByteCount(text) > SchemaLimits.SchemaBytesMax)
        {
            throw new SchemaException($"{subject} is larger than {SchemaLimits.SchemaBytesMax} bytes.");
        }

        var options = new JsonDocumentOptions
        {
            MaxDepth = SchemaLimits.SchemaDepthMax,
            AllowDuplicateProperties = false,
        };
        using var document = Parse(Encoding.UTF8.GetBytes(text), options, subject);
        return document.RootElement.Clone();
    }

    /// <summary>Parses JSON whose strings are all valid Unicode, so that reading them cannot fail later.</summary>
    public static JsonDocument Parse(ReadOnlyMemory<byte> json, JsonDocumentOptions options, string subject)
    {
        if (json.Span.StartsWith(Encoding.UTF8.Preamble))
        {
            json = json[Encoding.UTF8.Preamble.Length..];
        }

        if (!Utf8.IsValid(json.Span))
        {
            throw new SchemaException($"{subject} is not valid UTF-8.");
        }

        try
        {
            CheckSurrogates(json.Span, options.MaxDepth);
            return JsonDocument.Parse(json, options);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw new SchemaException($"{subject} is not valid JSON: {Describe(exception)}", exception);
        }
    }

    /// <summary>Removes the whitespace between tokens, and keeps the spelling of strings and numbers.</summary>
    public static ReadOnlySpan<byte> Compact(ReadOnlySpan<byte> json)
    {
        var output = new byte[json.Length];
        var length = 0;
        var inString = false;
        var escaped = false;
        foreach (var next in json)
        {
            if (inString || next > ' ')
            {
                output[length++] = next;
            }

            inString ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
        }

        return output.AsSpan(0, length);
    }

    public static string SortKeys(JsonElement value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            WriteSorted(value, writer);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <summary>Quotes a user's text for a message: shortened, and with control characters escaped.</summary>
    public static string Quote(string text)
    {
        var utf8 = Encoding.UTF8.GetBytes(Shorten(text, QuotedLengthMax));
        return $"\"{JsonEncodedText.Encode(utf8, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    /// <summary>A value of a schema, for a message.</summary>
    public static string Show(JsonElement value) => Shorten(SortKeys(value), QuotedLengthMax);

    /// <summary>The part of a field's path that selects a property.</summary>
    public static string PathSegment(string name) =>
        name.Length is > 0 and <= QuotedLengthMax && name.All(c => char.IsLetterOrDigit(c) || c is '_' or '-')
            ? $".{name}"
            : $"[{Quote(name)}]";

    public static string Shorten(string text, int lengthMax) => text.Length <= lengthMax
        ? text
        : $"{text.AsSpan(0, char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax)}...";

    private static void CheckSurrogates(ReadOnlySpan<byte> json, int depthMax)
    {
        if (json.IndexOf("\\ud"u8) < 0 && json.IndexOf("\\uD"u8) < 0)
        {
            return;
        }

        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = depthMax });
        while (reader.Read())
        {
            if (reader.ValueIsEscaped)
            {
                // Throws for half a surrogate pair.
                _ = reader.GetString();
            }
        }
    }

    /// <summary>The parser's message, with a position counted from 1 and without its advice to programmers.</summary>
    private static string Describe(Exception exception)
    {
        var reason = exception.Message.Split(" LineNumber:")[0].Split(" Change the reader")[0];
        reason = reason.Split(" Expected the input")[0].TrimEnd('.');
        reason = string.Concat(Shorten(reason, 200).Select(c => char.IsControl(c) ? '?' : c));
        return exception is JsonException { LineNumber: { } line, BytePositionInLine: { } position }
            ? $"{reason} (line {line + 1}, byte {position + 1})."
            : $"{reason}.";
    }

    private static void WriteSorted(JsonElement value, Utf8JsonWriter writer)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var property in value.EnumerateObject().OrderBy(p => p.Name, StringComparer.Ordinal))
                {
                    writer.WritePropertyName(property.Name);
                    WriteSorted(property.Value, writer);
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray())
                {
                    WriteSorted(item, writer);
                }

                writer.WriteEndArray();
                break;
            default:
                value.WriteTo(writer);
                break;
        }
    }
}
