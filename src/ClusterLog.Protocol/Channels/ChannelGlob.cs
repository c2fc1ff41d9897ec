namespace ClusterLog.Protocol.Channels;

/// <summary>
/// Redis's glob patterns, on bytes: <c>*</c>, <c>?</c>, <c>[a-z]</c>, <c>[^a-z]</c> and escapes with a backslash.
/// Every pattern is valid.
/// </summary>
internal static class ChannelGlob
{
    /// <summary>The bytes with which every match starts.</summary>
    public static ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> pattern) =>
        pattern.IndexOfAny(@"*?[\"u8) is >= 0 and var end ? pattern[..end] : pattern;

    /// <summary>
    /// Backtracks only to the last <c>*</c>, so it takes at most as many steps as the name's length times the
    /// length of what follows the pattern's first <c>*</c>.
    /// </summary>
    public static bool IsMatch(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> name)
    {
        var (at, read, afterStar, readAtStar) = (0, 0, -1, 0);
        while (read < name.Length)
        {
            if (at < pattern.Length && pattern[at] == '*')
            {
                (afterStar, readAtStar) = (++at, read);
            }
            else if (at < pattern.Length && MatchesOne(pattern, ref at, name[read]))
            {
                read++;
            }
            else if (afterStar >= 0)
            {
                (at, read) = (afterStar, ++readAtStar);
            }
            else
            {
                return false;
            }
        }

        return !pattern[at..].ContainsAnyExcept((byte)'*');
    }

    private static bool MatchesOne(ReadOnlySpan<byte> pattern, ref int at, byte value) => pattern[at++] switch
    {
        (byte)'?' => true,
        (byte)'[' => MatchesSet(pattern, ref at, value),
        (byte)'\\' when at < pattern.Length => pattern[at++] == value,
        var literal => literal == value,
    };

    // A set without a closing bracket ends with the pattern.
    private static bool MatchesSet(ReadOnlySpan<byte> pattern, ref int at, byte value)
    {
        var (isNegated, isMember) = (pattern[at..] is [(byte)'^', ..], false);
        at += isNegated ? 1 : 0;
        while (pattern[at..] is [not (byte)']', ..] rest)
        {
            var (first, last, length) = rest switch
            {
                [(byte)'\\', var escaped, ..] => (escaped, escaped, 2),
                [var start, (byte)'-', var end, ..] => (Math.Min(start, end), Math.Max(start, end), 3),
                _ => (rest[0], rest[0], 1),
            };
            isMember |= first <= value && value <= last;
            at += length;
        }

        at = Math.Min(at + 1, pattern.Length);
        return isMember != isNegated;
    }
}
