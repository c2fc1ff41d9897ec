using System.Globalization;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Converts between numbers and their bits on the wire.</summary>
internal static class Scalars
{
    /// <summary>The type's keyword in .proto text.</summary>
    public static string Keyword(FieldType type) => type.ToString()["Type".Length..].ToLowerInvariant();

    public static WireType WireTypeOf(FieldType type) => type switch
    {
        FieldType.TypeDouble or FieldType.TypeFixed64 or FieldType.TypeSfixed64 => WireType.Fixed64,
        FieldType.TypeFloat or FieldType.TypeFixed32 or FieldType.TypeSfixed32 => WireType.Fixed32,
        FieldType.TypeString or FieldType.TypeBytes or FieldType.TypeMessage => WireType.LengthDelimited,
        FieldType.TypeGroup => WireType.StartGroup,
        _ => WireType.Varint,
    };

    public static bool IsFloat(FieldType type) => type is FieldType.TypeFloat or FieldType.TypeDouble;

    public static bool IsLong(FieldType type) => type is FieldType.TypeInt64 or FieldType.TypeUint64
        or FieldType.TypeSint64 or FieldType.TypeFixed64 or FieldType.TypeSfixed64;

    public static Int128 ToInteger(FieldType type, ulong bits) => type switch
    {
        FieldType.TypeUint64 or FieldType.TypeFixed64 => (Int128)bits,
        FieldType.TypeInt64 or FieldType.TypeSfixed64 => (long)bits,
        FieldType.TypeUint32 or FieldType.TypeFixed32 => (uint)bits,
        FieldType.TypeSint64 => (long)(bits >> 1) ^ -(long)(bits & 1),
        FieldType.TypeSint32 => (int)((uint)bits >> 1) ^ -(int)(bits & 1),
        _ => (int)bits,
    };

    /// <summary>Returns null if the type cannot hold the value.</summary>
    public static ulong? FromInteger(FieldType type, Int128 value)
    {
        var low = (long)value;
        var bits = (ulong)(type is FieldType.TypeSint32 or FieldType.TypeSint64 ? (low << 1) ^ (low >> 63) : low);
        return ToInteger(type, bits) == value ? bits : null;
    }

    public static double ToFloat(FieldType type, ulong bits) => type == FieldType.TypeFloat
        ? BitConverter.UInt32BitsToSingle((uint)bits)
        : BitConverter.UInt64BitsToDouble(bits);

    public static ulong FromFloat(FieldType type, double value) => type == FieldType.TypeFloat
        ? BitConverter.SingleToUInt32Bits((float)value)
        : BitConverter.DoubleToUInt64Bits(value);

    /// <summary>The shortest text that gives the same number or Boolean again.</summary>
    public static string Format(FieldType type, ulong bits) => type switch
    {
        FieldType.TypeBool => bits == 0 ? "false" : "true",
        FieldType.TypeFloat => ((float)ToFloat(type, bits)).ToString(CultureInfo.InvariantCulture),
        FieldType.TypeDouble => ToFloat(type, bits).ToString(CultureInfo.InvariantCulture),
        _ => ToInteger(type, bits).ToString(CultureInfo.InvariantCulture),
    };
}
