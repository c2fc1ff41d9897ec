using System.Globalization;
using System.Text.Json;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Reads the scalars of the proto3 JSON mapping. Each method returns null for an invalid value.</summary>
internal static class JsonScalars
{
    private const NumberStyles Number =
        NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    public static ulong? ReadNumber(Field field, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null when field.Enum is { IsNullValue: true } => 0,
        JsonValueKind.True when field.Type == FieldType.TypeBool => 1,
        JsonValueKind.False when field.Type == FieldType.TypeBool => 0,
        _ when field.Type == FieldType.TypeBool => null,
        JsonValueKind.Number => ParseNumber(field, value.GetRawText()),
        JsonValueKind.String => ParseNumber(field, value.GetString()!),
        _ => null,
    };

    /// <summary>Parses a number, an enum value's name or a Boolean map key.</summary>
    public static ulong? ParseNumber(Field field, string text)
    {
        if (field.Type == FieldType.TypeBool)
        {
            return text == "true" ? 1 : text == "false" ? 0UL : null;
        }

        if (Scalars.IsFloat(field.Type))
        {
            if (!double.TryParse(text, Number, CultureInfo.InvariantCulture, out var value))
            {
                return null;
            }

            var bits = Scalars.FromFloat(field.Type, value);
            var isInRange = double.IsFinite(Scalars.ToFloat(field.Type, bits));
            return isInRange || text is "NaN" or "Infinity" or "-Infinity" ? bits : null;
        }

        if (field.Enum?.FindNumber(text) is { } number)
        {
            return (ulong)number;
        }

        return Int128.TryParse(text, Number, CultureInfo.InvariantCulture, out var integer)
            ? Scalars.FromInteger(field.Type, integer)
            : null;
    }

    /// <summary>Accepts both base64 alphabets, with or without padding.</summary>
    public static byte[]? ReadBytes(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.String)
        {
            return null;
        }

        var text = value.GetString()!.Replace('-', '+').Replace('_', '/');
        text = text.PadRight((text.Length + 3) / 4 * 4, '=');
        var bytes = new byte[text.Length / 4 * 3];
        return Convert.TryFromBase64String(text, bytes, out var length) ? bytes[..length] : null;
    }
}
