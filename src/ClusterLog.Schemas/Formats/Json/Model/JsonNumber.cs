using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>
/// An exact decimal number, Mantissa * 10^Exponent. The mantissa has no trailing zeros, so equal numbers have equal
/// fields. No operation takes longer for a larger exponent.
/// </summary>
internal readonly record struct JsonNumber(BigInteger Mantissa, long Exponent, int Digits)
{
    public static readonly JsonNumber One = new(1, 0, 1);

    public bool IsInteger => Exponent >= 0;

    /// <exception cref="SchemaException">The number is too long.</exception>
    public static JsonNumber From(JsonElement value)
    {
        var text = JsonMarshal.GetRawUtf8Value(value);
        var mark = text.IndexOfAny("eE"u8);
        var exponent = 0;
        if (text.Length > JsonSchemaLimits.NumberLengthMax
            || (mark >= 0 && !int.TryParse(text[(mark + 1)..], CultureInfo.InvariantCulture, out exponent)))
        {
            throw new SchemaException(
                $"a number has more than {JsonSchemaLimits.NumberLengthMax} characters or an exponent beyond 32 bits");
        }

        text = mark < 0 ? text : text[..mark];
        Span<char> digits = stackalloc char[text.Length];
        var count = 0;
        foreach (var next in text)
        {
            if (char.IsAsciiDigit((char)next))
            {
                digits[count++] = (char)next;
            }
        }

        var point = text.IndexOf((byte)'.');
        var decimals = point < 0 ? 0 : text.Length - point - 1;
        return FromDigits(digits[..count], (long)exponent - decimals, negative: text[0] == '-');
    }

    public int CompareTo(JsonNumber other)
    {
        if (Mantissa.Sign != other.Mantissa.Sign)
        {
            return Mantissa.Sign.CompareTo(other.Mantissa.Sign);
        }

        var magnitude = (Digits + Exponent).CompareTo(other.Digits + other.Exponent);
        if (magnitude != 0)
        {
            return magnitude * Mantissa.Sign;
        }

        var digits = Math.Max(Digits, other.Digits);
        var scaled = Mantissa * BigInteger.Pow(10, digits - Digits);
        return scaled.CompareTo(other.Mantissa * BigInteger.Pow(10, digits - other.Digits));
    }

    public bool IsMultipleOf(JsonNumber divisor)
    {
        if (Mantissa.IsZero || Exponent < divisor.Exponent)
        {
            return Mantissa.IsZero;
        }

        // The divisor has fewer than four factors of 2 or 5 per digit, so further powers of ten change nothing.
        var shift = (int)Math.Min(Exponent - divisor.Exponent, 4 * divisor.Digits);
        return (Mantissa * BigInteger.Pow(10, shift) % divisor.Mantissa).IsZero;
    }

    /// <summary>The nearest integer above (1) or below (-1) this number, or null if the exponent is extreme.</summary>
    public JsonNumber? NextInteger(int direction)
    {
        if (Math.Abs(Exponent) > 400)
        {
            return null;
        }

        var scale = BigInteger.Pow(10, (int)Math.Abs(Exponent));
        var truncated = IsInteger ? Mantissa * scale : Mantissa / scale;
        var next = IsInteger || Mantissa.Sign == direction ? truncated + direction : truncated;
        return FromDigits(BigInteger.Abs(next).ToString(CultureInfo.InvariantCulture), 0, next.Sign < 0);
    }

    public override string ToString()
    {
        var sign = Mantissa.Sign < 0 ? "-" : "";
        var digits = BigInteger.Abs(Mantissa).ToString(CultureInfo.InvariantCulture);
        return sign + Exponent switch
        {
            < -20 or > 20 => $"{digits}e{Exponent}",
            >= 0 => digits + new string('0', (int)Exponent),
            _ => digits.PadLeft(1 - (int)Exponent, '0').Insert(Math.Max(1, Digits + (int)Exponent), "."),
        };
    }

    private static JsonNumber FromDigits(ReadOnlySpan<char> digits, long exponent, bool negative)
    {
        digits = digits.TrimStart('0');
        var significant = digits.TrimEnd('0');
        if (significant.IsEmpty)
        {
            return default;
        }

        var mantissa = significant.Length <= 18
            ? long.Parse(significant, CultureInfo.InvariantCulture)
            : BigInteger.Parse(significant, CultureInfo.InvariantCulture);
        return new(negative ? -mantissa : mantissa, exponent + digits.Length - significant.Length, significant.Length);
    }
}
