using System.Buffers.Binary;
using System.Globalization;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Names the floats and doubles that JSON has no number for. A NaN keeps its bits.</summary>
internal static class AvroFloats
{
    private const string NaNPrefix = "NaN:";

    // Java and Python write the first NaN, and .NET the second.
    private static readonly (string Name, uint Single, ulong Double)[] Named =
    [
        ("NaN", 0x7FC0_0000, 0x7FF8_0000_0000_0000),
        ("-NaN", 0xFFC0_0000, 0xFFF8_0000_0000_0000),
        ("Infinity", 0x7F80_0000, 0x7FF0_0000_0000_0000),
        ("-Infinity", 0xFF80_0000, 0xFFF0_0000_0000_0000),
    ];

    public static int SizeOf(AvroType type) => type.Kind == AvroKind.Float ? sizeof(float) : sizeof(double);

    /// <summary>Returns null for a finite value.</summary>
    public static string? Format(ReadOnlySpan<byte> bytes)
    {
        var isSingle = bytes.Length == sizeof(float);
        var bits = isSingle
            ? BinaryPrimitives.ReadUInt32LittleEndian(bytes)
            : BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        return IsFinite(bits, isSingle) ? null : NameOf(bits, isSingle);
    }

    /// <summary>Returns the bits for a name, or null.</summary>
    public static ulong? Parse(string text, bool isSingle)
    {
        if (Array.Find(Named, entry => entry.Name == text) is { Name: not null } named)
        {
            return isSingle ? named.Single : named.Double;
        }

        return text.StartsWith(NaNPrefix, StringComparison.Ordinal)
            && ulong.TryParse(text[NaNPrefix.Length..], NumberStyles.AllowHexSpecifier, null, out var bits)
            && (!isSingle || bits <= uint.MaxValue)
            && !IsFinite(bits, isSingle) ? bits : null;
    }

    /// <summary>Returns the bits for a number, or null if it is malformed or too large for the type.</summary>
    public static ulong? ParseNumber(string text, bool isSingle)
    {
        var culture = CultureInfo.InvariantCulture;
        if (!double.TryParse(text, NumberStyles.Float, culture, out var wide))
        {
            return null;
        }

        // Narrowing the double would round twice.
        var bits = isSingle
            ? BitConverter.SingleToUInt32Bits(float.Parse(text, NumberStyles.Float, culture))
            : BitConverter.DoubleToUInt64Bits(wide);
        return IsFinite(bits, isSingle) ? bits : null;
    }

    private static string NameOf(ulong bits, bool isSingle) =>
        Array.Find(Named, entry => bits == (isSingle ? entry.Single : entry.Double)).Name ?? $"{NaNPrefix}{bits:x}";

    private static bool IsFinite(ulong bits, bool isSingle) =>
        isSingle
            ? float.IsFinite(BitConverter.UInt32BitsToSingle((uint)bits))
            : double.IsFinite(BitConverter.UInt64BitsToDouble(bits));
}
