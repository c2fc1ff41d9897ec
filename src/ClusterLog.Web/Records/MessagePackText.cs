using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MessagePack;

namespace ClusterLog.Web.Records;

/// <summary>Shows one MessagePack value as JSON. Unlike the library's converter, it never decompresses an extension.</summary>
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
