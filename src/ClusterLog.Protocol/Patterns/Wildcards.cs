namespace ClusterLog.Protocol.Patterns;

/// <summary>Holds texts against patterns with wildcards. Pure; allocates nothing.</summary>
internal static class Wildcards
{
    /// <summary>Whether the whole text is what the pattern describes. Takes at most time in proportion to the one times the other.</summary>
    public static bool IsMatch<T, TText>(ReadOnlySpan<WildcardPart<T>> pattern, TText text)
#if NET9_0_OR_GREATER
        where TText : IWildcardText<T>, allows ref struct
#else
        where TText : IWildcardText<T>
#endif
    {
        var (at, part) = (0, 0);

        // The last part that stands for many, and what follows the units that it was given. To give it more is the only choice there
        // is: whatever an earlier one could take, this one can.
        var (many, rest) = (-1, 0);
        while (at < text.End)
        {
            if (part < pattern.Length && pattern[part].Kind == WildcardKind.Many)
            {
                (many, rest) = (part++, at);
            }
            else if (part < pattern.Length
                && (pattern[part].Kind == WildcardKind.One ? text.Next(at) : text.Skip(at, pattern[part].Literal))
                    is >= 0 and var next)
            {
                at = next;
                part++;
            }
            else if (many >= 0)
            {
                rest = text.Next(rest);
                (at, part) = (rest, many + 1);
            }
            else
            {
                return false;
            }
        }

        return pattern[part..].IndexOfAnyExcept(new WildcardPart<T>(WildcardKind.Many, default!)) < 0;
    }
}
