using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MessagePack;

namespace ClusterLog.Web.Records;

/// <summary>Converts between MessagePack and JSON. Unlike the library's converter, it never decompresses an extension.</summary>
internal static class MessagePackText
{
    /// <summary>Null unless the bytes are exactly one value within the limits of <see cref="PayloadView"/>.</summary>
    public static string? TryRead(ReadOnlyMemory<byte> bytes, bool isIndented)
    {
        try
        {
            return bytes.Length > PayloadView.ParsedBytesMax ? null : PayloadView.WriteJson(isIndented, writer =>
            {
                var reader = new MessagePackReader(bytes);
                Copy(ref reader, writer);
                if (!reader.End)
                {
                    throw new MessagePackSerializationException("Bytes follow the value.");
                }
            });
        }
        catch (Exception error) when (error
            is MessagePackSerializationException or EndOfStreamException or InvalidOperationException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Encodes JSON in the shortest form. A number with a fraction or an exponent becomes a 64-bit float.</summary>
    public static byte[] Pack(JsonElement json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        Pack(json, ref writer);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    private static void Pack(JsonElement json, ref MessagePackWriter writer)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteMapHeader(json.GetPropertyCount());
                foreach (var property in json.EnumerateObject())
                {
                    writer.Write(property.Name);
                    Pack(property.Value, ref writer);
                }

                break;
            case JsonValueKind.Array:
                writer.WriteArrayHeader(json.GetArrayLength());
                foreach (var item in json.EnumerateArray())
                {
                    Pack(item, ref writer);
                }

                break;
            case JsonValueKind.Number when json.TryGetInt64(out var signed):
                writer.Write(signed);
                break;
            case JsonValueKind.Number when json.TryGetUInt64(out var unsigned):
                writer.Write(unsigned);
                break;
            case JsonValueKind.Number:
                writer.Write(json.GetDouble());
                break;
            case JsonValueKind.True or JsonValueKind.False:
                writer.Write(json.GetBoolean());
                break;
            default:
                writer.Write(json.GetString());
                break;
        }
    }

    // The writer's depth limit bounds the recursion.
    private static void Copy(ref MessagePackReader reader, Utf8JsonWriter writer)
    {
        switch (reader.NextMessagePackType)
        {
            case MessagePackType.Array:
                writer.WriteStartArray();
                for (var left = reader.ReadArrayHeader(); left > 0; left--)
                {
                    Copy(ref reader, writer);
                }

                writer.WriteEndArray();
                break;
            case MessagePackType.Map:
                writer.WriteStartObject();
                for (var left = reader.ReadMapHeader(); left > 0; left--)
                {
                    writer.WritePropertyName(ReadScalar(ref reader)?.ToString() ?? "null");
                    Copy(ref reader, writer);
                }

                writer.WriteEndObject();
                break;
            default:
                if (ReadScalar(ref reader) is { } scalar)
                {
                    scalar.WriteTo(writer);
                }
                else
                {
                    writer.WriteNullValue();
                }

                break;
        }
    }

    private static JsonNode? ReadScalar(ref MessagePackReader reader) => reader.TryReadNil() ? null : reader.NextMessagePackType switch
    {
        MessagePackType.Boolean => (JsonNode)reader.ReadBoolean(),
        MessagePackType.Integer when reader.NextCode == MessagePackCode.UInt64 => reader.ReadUInt64(),
        MessagePackType.Integer => reader.ReadInt64(),
        MessagePackType.Float => Number(reader.ReadDouble()),
        MessagePackType.String => reader.ReadString(),
        MessagePackType.Binary => Hex(reader.ReadBytes()!.Value),
        MessagePackType.Extension => ReadExtension(ref reader),
        _ => throw new MessagePackSerializationException("Expected a scalar."),
    };

    private static JsonNode Number(double number) => double.IsFinite(number) ? number : number.ToString(CultureInfo.InvariantCulture);

    private static string ReadExtension(ref MessagePackReader reader)
    {
        var header = reader.ReadExtensionFormatHeader();
        return header.TypeCode == ReservedMessagePackExtensionTypeCode.DateTime
            ? reader.ReadDateTime(header).ToString("O", CultureInfo.InvariantCulture)
            : $"extension {header.TypeCode}: {Hex(reader.ReadRaw(header.Length))}";
    }

    private static string Hex(ReadOnlySequence<byte> bytes) => "0x" + Convert.ToHexStringLower(bytes.ToArray());
}
