using System.Numerics;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// A decimal number of any size and precision, as JSON allows them. Its value is sign × 0.digits × 10^exponent, and the
/// digits neither start nor end with 0, so equal numbers have equal parts. Immutable.
/// </summary>
internal sealed class ExactNumber
{
    /// <summary>
    /// Longer exponents are cut off, which bounds the time for one record. No comparison changes, because the other
    /// number is written in a filter, and so has a much shorter exponent.
    /// </summary>
    private const int ExponentDigitsMax = RecordFilter.TextLengthMax + 16;

    private static readonly ExactNumber Zero = new(0, [], BigInteger.Zero);

    private readonly int _sign;
    private readonly byte[] _digits;
    private readonly BigInteger _exponent;

    private ExactNumber(int sign, byte[] digits, BigInteger exponent)
    {
        _sign = sign;
        _digits = digits;
        _exponent = exponent;
    }

    /// <summary>Reads UTF-8 such as 7, -0.5, +.5 or 1e30. Null if it is no number.</summary>
    public static ExactNumber? Parse(ReadOnlySpan<byte> text)
    {
        var sign = TakeSign(ref text);
        var whole = TakeDigits(ref text);
        ReadOnlySpan<byte> fraction = [];
        if (text.StartsWith("."u8))
        {
            text = text[1..];
            fraction = TakeDigits(ref text);
        }

        if (whole.Length + fraction.Length == 0 || !TryReadExponent(text, out var exponent))
        {
            return null;
        }

        ReadOnlySpan<byte> written = [.. whole, .. fraction];
        var significant = written.TrimStart((byte)'0');
        if (significant.IsEmpty)
        {
            return Zero;
        }

        var leadingZeros = written.Length - significant.Length;
        return new(sign, significant.TrimEnd((byte)'0').ToArray(), exponent + whole.Length - leadingZeros);
    }

    /// <summary>Negative if this number is the smaller one, 0 if both are equal, and otherwise positive.</summary>
    public int CompareTo(ExactNumber other)
    {
        if (_sign != other._sign)
        {
            return _sign.CompareTo(other._sign);
        }

        var magnitude = _exponent.CompareTo(other._exponent);
        if (magnitude == 0)
        {
            magnitude = _digits.AsSpan().SequenceCompareTo(other._digits);
        }

        return _sign * magnitude;
    }

    private static int TakeSign(ref ReadOnlySpan<byte> text)
    {
        var isNegative = text.StartsWith("-"u8);
        if (isNegative || text.StartsWith("+"u8))
        {
            text = text[1..];
        }

        return isNegative ? -1 : 1;
    }

    private static ReadOnlySpan<byte> TakeDigits(scoped ref ReadOnlySpan<byte> text)
    {
        var end = text.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        var digits = end < 0 ? text : text[..end];
        text = text[digits.Length..];
        return digits;
    }

    /// <summary>False unless the text is empty, or an exponent and nothing else.</summary>
    private static bool TryReadExponent(ReadOnlySpan<byte> text, out BigInteger exponent)
    {
        exponent = BigInteger.Zero;
        if (text is not [(byte)'e' or (byte)'E', ..])
        {
            return text.IsEmpty;
        }

        text = text[1..];
        var sign = TakeSign(ref text);
        var digits = TakeDigits(ref text);
        if (digits.IsEmpty || !text.IsEmpty)
        {
            return false;
        }

        digits = digits.TrimStart((byte)'0');
        foreach (var digit in digits[..Math.Min(digits.Length, ExponentDigitsMax)])
        {
            exponent = (exponent * 10) + (digit - '0');
        }

        exponent *= sign;
        return true;
    }
}
