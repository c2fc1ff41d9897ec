using System.Globalization;

namespace ClusterLog.Protocol.Text;

/// <summary>A non-negative decimal number and the unit that follows it, such as "1.5 GiB".</summary>
/// <param name="Number">The number.</param>
/// <param name="Unit">The letters after the number; empty if there are none.</param>
internal readonly record struct Quantity(decimal Number, string Unit)
{
    /// <summary>Reads one quantity from the start of <paramref name="text"/> and advances past it.</summary>
    public static bool TryRead(ref ReadOnlySpan<char> text, out Quantity quantity)
    {
        var digits = Take(ref text, static character => char.IsAsciiDigit(character) || character == '.');
        var isNumber = decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        quantity = new Quantity(number, Take(ref text, char.IsLetter).ToString());
        return isNumber;
    }

    /// <summary>Multiplies by the unit's size and rounds down. Fails on overflow, or if the size is 0 (unknown unit).</summary>
    public bool TryScale(long unitSize, out long scaled)
    {
        var fits = unitSize > 0 && Number <= long.MaxValue / unitSize;
        scaled = fits ? (long)(Number * unitSize) : 0;

        // Zero often means "no limit" or "never", so a small value must not round to it.
        return fits && (scaled > 0 || Number == 0);
    }

    private static ReadOnlySpan<char> Take(scoped ref ReadOnlySpan<char> text, Func<char, bool> matches)
    {
        var length = 0;
        while (length < text.Length && matches(text[length]))
        {
            length++;
        }

        var taken = text[..length];
        text = text[length..].TrimStart();
        return taken;
    }
}
