using System.Globalization;

namespace ClusterLog.Protocol.Filters;

/// <summary>What a filter compares a header with: a text or a number. Immutable.</summary>
/// <remarks>
/// A search compares numbers exactly. A subscription's filter keeps to 28 digits, because brokers of different releases
/// must accept the same filters and select the same records.
/// </remarks>
internal readonly struct FilterValue
{
    private const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    private readonly byte[]? _text;
    private readonly decimal _number;
    private readonly ExactNumber? _exact;

    /// <summary>A text in UTF-8.</summary>
    public FilterValue(byte[] text) => _text = text;

    /// <summary>A number of any size.</summary>
    public FilterValue(ExactNumber number) => _exact = number;

    private FilterValue(decimal number) => _number = number;

    /// <summary>Reads a number of up to 28 digits, such as 7, -0.5 or 1e3.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out FilterValue value)
    {
        var isNumber = decimal.TryParse(text, Style, CultureInfo.InvariantCulture, out var number);
        value = new FilterValue(number);
        return isNumber;
    }

    /// <summary>
    /// Less than 0 where the header comes before this value, 0 where they are equal, more where it comes after; null where this is a
    /// number and the header is none. Texts compare by their bytes, which is by the characters' code points.
    /// </summary>
    public int? CompareWith(ReadOnlySpan<byte> header)
    {
        if (_text is not null)
        {
            return header.SequenceCompareTo(_text);
        }

        if (_exact is not null)
        {
            return ExactNumber.Parse(header)?.CompareTo(_exact);
        }

        var isNumber = decimal.TryParse(header, Style, CultureInfo.InvariantCulture, out var number);
        return isNumber ? number.CompareTo(_number) : null;
    }
}
