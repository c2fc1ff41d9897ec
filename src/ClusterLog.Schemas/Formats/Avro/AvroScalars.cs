using System.Text;
using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Encodes the JSON values of types that contain no other type.</summary>
internal static class AvroScalars
{
    /// <summary>Returns false if the value does not fit the type.</summary>
    public static bool TryWrite(AvroType type, JsonElement value, AvroJsonForm form, AvroOutput output)
    {
        var logical = form == AvroJsonForm.Value ? type.Logical : null;
        switch (type.Kind, value.ValueKind)
        {
            case (AvroKind.Null, JsonValueKind.Null):
                return true;
            case (AvroKind.Boolean, JsonValueKind.True or JsonValueKind.False):
                output.WriteBits(value.GetBoolean() ? 1u : 0u, 1);
                return true;
            case (AvroKind.Int or AvroKind.Long, JsonValueKind.Number):
                return TryWriteInteger(type, value.TryGetInt64(out var number) ? number : null, output);
            case (AvroKind.Int or AvroKind.Long, JsonValueKind.String) when logical is AvroTime time:
                return TryWriteInteger(type, time.Parse(value.GetString()!), output);
            case (AvroKind.Float or AvroKind.Double, JsonValueKind.Number or JsonValueKind.String):
                return TryWriteFloat(type, value, form, output);
            case (AvroKind.String, JsonValueKind.String):
                output.WriteWithLength(Encoding.UTF8.GetBytes(value.GetString()!));
                return true;
            case (AvroKind.Enum, JsonValueKind.String):
                var index = type.IndexOf(value.GetString()!);
                return TryWriteInteger(type, index < 0 ? null : index, output);
            case (AvroKind.Bytes or AvroKind.Fixed, JsonValueKind.Number) when logical is AvroDecimal exact:
                return TryWriteBytes(type, exact.Parse(type, value.GetRawText()), output);
            case (AvroKind.Bytes or AvroKind.Fixed, JsonValueKind.String):
                return TryWriteBytes(type, ParseBytes(type, logical, value), output);
            default:
                return false;
        }
    }

    /// <summary>Says how to write a value of the type, where that is not obvious.</summary>
    public static string Hint(AvroType type) => type switch
    {
        { Logical: AvroDecimal } => " as a JSON number",
        { Logical: AvroTime time } => $" such as {time.Format(0)}",
        { Logical: AvroUuid } => "",
        { Kind: AvroKind.Fixed } => $" as {type.Size} characters from U+0000 to U+00FF",
        { Kind: AvroKind.Bytes } => " as characters from U+0000 to U+00FF",
        _ => "",
    };

    private static bool TryWriteInteger(AvroType type, long? value, AvroOutput output)
    {
        if (value is not { } number || (type.Kind == AvroKind.Int && number != (int)number))
        {
            return false;
        }

        output.WriteLong(number);
        return true;
    }

    private static bool TryWriteFloat(AvroType type, JsonElement value, AvroJsonForm form, AvroOutput output)
    {
        var isSingle = type.Kind == AvroKind.Float;
        var isString = value.ValueKind == JsonValueKind.String;
        var text = isString ? value.GetString()! : value.GetRawText();
        var bits = isString ? AvroFloats.Parse(text, isSingle) : null;

        // Java accepts a quoted number as a default.
        if (!isString || form != AvroJsonForm.Value)
        {
            bits ??= AvroFloats.ParseNumber(text, isSingle);
        }

        output.WriteBits(bits ?? 0, AvroFloats.SizeOf(type));
        return bits is not null;
    }

    private static byte[]? ParseBytes(AvroType type, AvroLogicalType? logical, JsonElement value)
    {
        var text = value.GetString()!;
        if (logical is AvroDecimal number && AvroDecimal.IsQuotedNumber(value.GetRawText()))
        {
            // "12" is as likely to be the standard encoding of two bytes as a number. Refuse to guess.
            return text.Contains('.') ? number.Parse(type, text) : null;
        }

        if (logical is AvroUuid && text.Length != AvroUuid.Size)
        {
            return AvroUuid.Parse(text);
        }

        return text.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF') ? null : Encoding.Latin1.GetBytes(text);
    }

    private static bool TryWriteBytes(AvroType type, byte[]? bytes, AvroOutput output)
    {
        if (bytes is null || (type.Kind == AvroKind.Fixed && bytes.Length != type.Size))
        {
            return false;
        }

        if (type.Kind == AvroKind.Bytes)
        {
            output.WriteLong(bytes.Length);
        }

        output.Write(bytes);
        return true;
    }
}
