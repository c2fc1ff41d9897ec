using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace ClusterLog.Protocol.Filters;

/// <summary>Reads one field of JSON documents without building them. Immutable.</summary>
/// <param name="path">Property names and array indexes.</param>
internal sealed class JsonField(string[] path)
{
    private const int DepthMax = 1_000;

    private readonly (byte[] Name, int Index)[] _steps = Array.ConvertAll(path, static step =>
        (Encoding.UTF8.GetBytes(step), int.TryParse(step, CultureInfo.InvariantCulture, out var index) ? index : -1));

    /// <summary>Resolves the escapes in JSON, for matching text. Other payloads stay as they are.</summary>
    public static ReadOnlyMemory<byte> Unescape(ReadOnlyMemory<byte> payload)
    {
        if (!payload.Span.Contains((byte)'\\') || !TryFindStart(payload, out var json))
        {
            return payload;
        }

        var reader = new Utf8JsonReader(json.Span, new() { MaxDepth = DepthMax });
        var text = new ArrayBufferWriter<byte>(json.Length);
        var copied = 0;
        try
        {
            while (reader.Read())
            {
                if (reader.ValueIsEscaped)
                {
                    var start = (int)reader.TokenStartIndex + 1;
                    text.Write(json.Span[copied..start]);
                    text.Advance(reader.CopyString(text.GetSpan(reader.ValueSpan.Length)));
                    copied = start + reader.ValueSpan.Length;
                }
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return payload;
        }

        text.Write(json.Span[copied..]);
        return text.WrittenMemory;
    }

    /// <summary>
    /// A string without its quotes, or any other value as JSON. Null if the field is missing or null, or the JSON up to
    /// it is malformed. An empty path gives the whole payload, which need not be JSON.
    /// </summary>
    public ReadOnlyMemory<byte>? Read(ReadOnlyMemory<byte> payload)
    {
        if (_steps.Length == 0)
        {
            // The client writes a GUID or a date as a JSON string.
            var text = Unescape(payload);
            return text.Span is [(byte)'"', .., (byte)'"'] ? text[1..^1] : text;
        }

        try
        {
            return TryFindStart(payload, out var json) ? Find(json) : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    // Spares most other payloads the cost of an exception.
    private static bool TryFindStart(ReadOnlyMemory<byte> payload, out ReadOnlyMemory<byte> json)
    {
        json = payload.TrimStart("\uFEFF \t\r\n"u8);
        return json.Span is [(byte)'{' or (byte)'[' or (byte)'"', ..];
    }

    private ReadOnlyMemory<byte>? Find(ReadOnlyMemory<byte> json)
    {
        var reader = new Utf8JsonReader(json.Span, new() { MaxDepth = DepthMax });
        reader.Read();
        foreach (var (name, index) in _steps)
        {
            var isFound = reader.TokenType switch
            {
                JsonTokenType.StartObject => MoveToProperty(ref reader, name),
                JsonTokenType.StartArray => MoveToElement(ref reader, index),
                _ => false,
            };
            if (!isFound || reader.TokenType == JsonTokenType.Null)
            {
                return null;
            }
        }

        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        var value = Unescape(json[start..(int)reader.BytesConsumed]);
        return reader.TokenType == JsonTokenType.String ? value[1..^1] : value;
    }

    private static bool MoveToProperty(ref Utf8JsonReader reader, byte[] name)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(name))
            {
                return reader.Read();
            }

            reader.Skip();
        }

        return false;
    }

    private static bool MoveToElement(ref Utf8JsonReader reader, int index)
    {
        for (var i = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; i++)
        {
            if (i == index)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
