using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The logical type <c>decimal</c>: an unscaled integer in big-endian two's complement.</summary>
internal sealed partial record AvroDecimal(int Precision, int Scale) : AvroLogicalType
{
    /// <summary>The most digits to convert, as in PostgreSQL. Conversion takes more than linear time.</summary>
    private const int DigitsMax = 1_000;

    public override JsonValueKind Shape => JsonValueKind.Number;

    public static AvroDecimal? Create(AvroType type, AvroAttributes attributes)
    {
        var precision = attributes.FindInt("precision") ?? 0;
        var scale = attributes.Find("scale") is null ? 0 : attributes.FindInt("scale") ?? -1;
        var fits = type.Kind == AvroKind.Bytes || precision <= Math.Log10(2) * ((8.0 * type.Size) - 1);
        return precision > 0 && scale >= 0 && scale <= precision && fits ? new AvroDecimal(precision, scale) : null;
    }

    /// <summary>Whether a JSON string, with its quotes, holds a number such as <c>"12"</c> or <c>"-1.5"</c>.</summary>
    public static bool IsQuotedNumber(string json) => QuotedNumber().IsMatch(json);

    /// <summary>Returns a JSON number, or null if <see cref="Parse"/> would refuse it. Ignores padding.</summary>
    public string? Format(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > DigitsMax || Scale > DigitsMax)
        {
            return null;
        }

        var unscaled = new BigInteger(bytes, isBigEndian: true);
        var digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture);
        if (bytes.IsEmpty || digits.Length > Math.Min(Precision, DigitsMax))
        {
            return null;
        }

        digits = digits.PadLeft(Scale + 1, '0');
        return (unscaled.Sign < 0 ? "-" : "") + (Scale == 0 ? digits : digits.Insert(digits.Length - Scale, "."));
    }

    /// <summary>Returns null if the number does not fit the precision and scale. It never rounds.</summary>
    public byte[]? Parse(AvroType type, string number)
    {
        var parts = Number().Match(number).Groups;
        short exponent = 0;
        if (!parts[0].Success
            || type.Size > DigitsMax
            || (parts[4].Success && !short.TryParse(parts[4].ValueSpan, CultureInfo.InvariantCulture, out exponent)))
        {
            return null;
        }

        var digits = (parts[2].Value + parts[3].Value).TrimStart('0');
        var significant = digits.TrimEnd('0');
        var zeros = (long)Scale + exponent - parts[3].Length + digits.Length - significant.Length;
        var unscaled = BigInteger.Zero;
        if (significant.Length > 0)
        {
            if (zeros < 0 || significant.Length + zeros > Math.Min(Precision, DigitsMax))
            {
                return null;
            }

            unscaled = BigInteger.Parse(parts[1].Value + significant, CultureInfo.InvariantCulture);
            unscaled *= BigInteger.Pow(10, (int)zeros);
        }

        var bytes = unscaled.ToByteArray(isBigEndian: true);
        var padding = type.Kind == AvroKind.Fixed ? type.Size - bytes.Length : 0;
        return [.. Enumerable.Repeat(unscaled.Sign < 0 ? byte.MaxValue : byte.MinValue, padding), .. bytes];
    }

    public override string ToString() => $"decimal with precision {Precision} and scale {Scale}";

    [GeneratedRegex(@"^(-?)([0-9]+)(?:\.([0-9]+))?(?:[eE]([-+]?[0-9]+))?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^""-?[0-9]+(?:\.[0-9]+)?""\z")]
    private static partial Regex QuotedNumber();
}
