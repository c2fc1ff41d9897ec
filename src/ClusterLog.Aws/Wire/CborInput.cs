using System.Buffers;
using System.Formats.Cbor;
using System.Globalization;
using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>
/// Converts a CBOR request to the JSON that <see cref="Parameters"/> reads. Byte strings become Base64, tags are
/// dropped, and floating-point numbers keep a decimal point.
/// </summary>
internal static class CborInput
{
    /// <summary>Kinesis's own structures nest 5 deep.</summary>
    public const int DepthMax = 16;

    /// <summary>Null if it is malformed, too deep, has more tokens than allowed, or has no JSON form.</summary>
    public static JsonElement? Parse(ReadOnlyMemory<byte> cbor, int tokensMax)
    {
        var json = new ArrayBufferWriter<byte>((cbor.Length / 3 * 4) + 256);
        try
        {
            var reader = new CborReader(cbor, CborConformanceMode.Lax);
            using (var writer = new Utf8JsonWriter(json, JsonText.WriterOptions))
            {
                Copy(reader, writer, new() { TokensLeft = tokensMax });
            }

            return reader.BytesRemaining == 0 ? JsonElement.Parse(json.WrittenSpan) : null;
        }
        catch (Exception error)
            when (error is CborContentException or InvalidOperationException or OverflowException or FormatException)
        {
            return null;
        }
    }

    private static void Copy(CborReader reader, Utf8JsonWriter writer, Budget budget)
    {
        budget.Spend(reader);
        while (reader.PeekState() == CborReaderState.Tag)
        {
            budget.Spend(reader);
            reader.ReadTag();
        }

        switch (reader.PeekState())
        {
            case CborReaderState.StartMap:
                reader.ReadStartMap();
                writer.WriteStartObject();
                while (reader.PeekState() != CborReaderState.EndMap)
                {
                    budget.Spend(reader);
                    writer.WritePropertyName(budget.ReadText(reader));
                    Copy(reader, writer, budget);
                }

                reader.ReadEndMap();
                writer.WriteEndObject();
                break;
            case CborReaderState.StartArray:
                reader.ReadStartArray();
                writer.WriteStartArray();
                while (reader.PeekState() != CborReaderState.EndArray)
                {
                    Copy(reader, writer, budget);
                }

                reader.ReadEndArray();
                writer.WriteEndArray();
                break;
            default:
                CopyScalar(reader, writer, budget);
                break;
        }
    }

    private static void CopyScalar(CborReader reader, Utf8JsonWriter writer, Budget budget)
    {
        switch (reader.PeekState())
        {
            case CborReaderState.TextString or CborReaderState.StartIndefiniteLengthTextString:
                writer.WriteStringValue(budget.ReadText(reader));
                break;
            case CborReaderState.ByteString or CborReaderState.StartIndefiniteLengthByteString:
                writer.WriteBase64StringValue(budget.ReadBytes(reader).Span);
                break;
            case CborReaderState.UnsignedInteger or CborReaderState.NegativeInteger:
                writer.WriteNumberValue(reader.ReadInt64());
                break;
            case CborReaderState.Boolean:
                writer.WriteBooleanValue(reader.ReadBoolean());
                break;
            case CborReaderState.Null:
                reader.ReadNull();
                writer.WriteNullValue();
                break;
            default:
                // ReadDouble rejects every other kind of item.
                writer.WriteRawValue(reader.ReadDouble() is var number && double.IsFinite(number)
                    ? number.ToString("0.0#####", CultureInfo.InvariantCulture)
                    : throw new FormatException());
                break;
        }
    }

    /// <summary>Counts items and the chunks of strings, which CborReader would collect without a limit.</summary>
    private sealed class Budget
    {
        /// <summary>Text can grow sixfold in JSON. The keys of 500 records have at most 512,000 bytes.</summary>
        private int _textBytesLeft = 1 << 20;

        public required int TokensLeft { get; set; }

        public void Spend(CborReader reader)
        {
            if (--TokensLeft < 0 || reader.CurrentDepth > DepthMax)
            {
                throw new FormatException();
            }
        }

        public ReadOnlySpan<byte> ReadText(CborReader reader)
        {
            if (reader.PeekState() != CborReaderState.StartIndefiniteLengthTextString)
            {
                return CheckText(reader.ReadDefiniteLengthTextStringBytes().Span);
            }

            var text = new ArrayBufferWriter<byte>();
            reader.ReadStartIndefiniteLengthTextString();
            while (reader.PeekState() != CborReaderState.EndIndefiniteLengthTextString)
            {
                Spend(reader);
                text.Write(CheckText(reader.ReadDefiniteLengthTextStringBytes().Span));
            }

            reader.ReadEndIndefiniteLengthTextString();
            return text.WrittenSpan;
        }

        public ReadOnlyMemory<byte> ReadBytes(CborReader reader)
        {
            if (reader.PeekState() == CborReaderState.ByteString)
            {
                return reader.ReadDefiniteLengthByteString();
            }

            var bytes = new ArrayBufferWriter<byte>();
            reader.ReadStartIndefiniteLengthByteString();
            while (reader.PeekState() != CborReaderState.EndIndefiniteLengthByteString)
            {
                Spend(reader);
                bytes.Write(reader.ReadDefiniteLengthByteString().Span);
            }

            reader.ReadEndIndefiniteLengthByteString();
            return bytes.WrittenMemory;
        }

        private ReadOnlySpan<byte> CheckText(ReadOnlySpan<byte> text) =>
            (_textBytesLeft -= text.Length) >= 0 && System.Text.Unicode.Utf8.IsValid(text)
                ? text
                : throw new FormatException();
    }
}
