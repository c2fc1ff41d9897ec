namespace ClusterLog.Redis.Wire;

/// <summary>Redis's patterns: <c>*</c>, <c>?</c>, <c>[a-c]</c>, <c>[^a]</c> and backslash escapes.</summary>
internal static class Glob
{
    /// <summary>Takes at most the product of both lengths, because only the last star is tried again.</summary>
    public static bool IsMatch(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        var (at, afterStar, starEnd) = (0, -1, 0);
        for (var position = 0; position < text.Length;)
        {
            if (at < pattern.Length && pattern[at] == '*')
            {
                (afterStar, starEnd) = (++at, position);
            }
            else if (at < pattern.Length && MatchOne(pattern[at..], text[position]) is > 0 and var length)
            {
                (at, position) = (at + length, position + 1);
            }
            else if (afterStar >= 0)
            {
                (at, position) = (afterStar, ++starEnd);
            }
            else
            {
                return false;
            }
        }

        return !pattern[at..].ContainsAnyExcept((byte)'*');
    }

    /// <summary>The length of the pattern's first element if it matches the byte; otherwise 0.</summary>
    private static int MatchOne(ReadOnlySpan<byte> pattern, byte value) => pattern switch
    {
        [(byte)'?', ..] => 1,
        [(byte)'[', ..] => MatchClass(pattern, value),
        [(byte)'\\', var escaped, ..] => escaped == value ? 2 : 0,
        _ => pattern[0] == value ? 1 : 0,
    };

    private static int MatchClass(ReadOnlySpan<byte> pattern, byte value)
    {
        var isNegated = pattern is [_, (byte)'^', ..];
        var (at, isIn) = (isNegated ? 2 : 1, false);
        while (at < pattern.Length && pattern[at] != ']')
        {
            var (from, to, length) = pattern[at..] switch
            {
                [(byte)'\\', var escaped, ..] => (escaped, escaped, 2),
                [var first, (byte)'-', var last, ..] => (Math.Min(first, last), Math.Max(first, last), 3),
                _ => (pattern[at], pattern[at], 1),
            };
            isIn |= value >= from && value <= to;
            at += length;
        }

        return isIn != isNegated ? Math.Min(at + 1, pattern.Length) : 0;
    }
}
