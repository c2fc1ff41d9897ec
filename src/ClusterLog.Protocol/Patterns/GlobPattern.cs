namespace ClusterLog.Protocol.Patterns;

/// <summary>
/// A pattern in which <c>*</c> stands for any text, as in AWS's policies. It matches in linear time. Immutable.
/// </summary>
internal sealed class GlobPattern(string pattern)
{
    /// <summary>The library's search is faster, but at worst compares the whole literal at every position.</summary>
    private const int ShortLengthMax = 64;

    private readonly string[] _literals = pattern.Split('*');

    public bool Matches(string text)
    {
        if (_literals is not [var first, .., var last])
        {
            return text == _literals[0];
        }

        if (text.Length < first.Length + last.Length
            || !text.StartsWith(first, StringComparison.Ordinal)
            || !text.EndsWith(last, StringComparison.Ordinal))
        {
            return false;
        }

        var rest = text.AsSpan()[first.Length..^last.Length];
        foreach (var literal in _literals.AsSpan()[1..^1])
        {
            var at = IndexOf(rest, literal);
            if (at < 0)
            {
                return false;
            }

            rest = rest[(at + literal.Length)..];
        }

        return true;
    }

    // Knuth-Morris-Pratt.
    private static int IndexOf(ReadOnlySpan<char> text, string literal)
    {
        if (literal.Length <= ShortLengthMax || literal.Length > text.Length)
        {
            return text.IndexOf(literal, StringComparison.Ordinal);
        }

        var borders = new int[literal.Length];
        for (var i = 1; i < literal.Length; i++)
        {
            borders[i] = Extend(borders[i - 1], literal[i]);
        }

        var matched = 0;
        for (var i = 0; i < text.Length; i++)
        {
            matched = Extend(matched, text[i]);
            if (matched == literal.Length)
            {
                return i + 1 - matched;
            }
        }

        return -1;

        int Extend(int length, char next)
        {
            while (length > 0 && literal[length] != next)
            {
                length = borders[length - 1];
            }

            return literal[length] == next ? length + 1 : 0;
        }
    }
}
