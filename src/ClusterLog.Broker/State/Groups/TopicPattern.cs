namespace ClusterLog.Broker.State.Groups;

/// <summary>Patterns of topics' names: <c>*</c> stands for any characters, none among them; everything else for itself.</summary>
internal static class TopicPattern
{
    /// <summary>Whether a pattern matches a whole name. The empty one matches nothing.</summary>
    /// <remarks>
    /// Goes back to the last star only, so it takes at most pattern times name steps, whatever the pattern.
    /// </remarks>
    public static bool IsMatch(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name)
    {
        var (at, star, resumeAt) = (0, -1, 0);
        for (var i = 0; i < name.Length;)
        {
            if (at < pattern.Length && pattern[at] == '*')
            {
                (star, resumeAt) = (at++, i);
            }
            else if (at < pattern.Length && pattern[at] == name[i])
            {
                at++;
                i++;
            }
            else if (star >= 0)
            {
                // The star takes one character more.
                (at, i) = (star + 1, ++resumeAt);
            }
            else
            {
                return false;
            }
        }

        return pattern.Length > 0 && pattern[at..].IndexOfAnyExcept('*') < 0;
    }
}
