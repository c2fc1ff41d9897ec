namespace ClusterLog.Aws.Filters;

/// <summary>Matches patterns in which <c>*</c> stands for any text, without backtracking.</summary>
internal static class Wildcard
{
    /// <summary><paramref name="parts"/> is the pattern, split at each <c>*</c>.</summary>
    public static bool Matches(string[] parts, ReadOnlySpan<char> text)
    {
        if (!text.StartsWith(parts[0], StringComparison.Ordinal))
        {
            return false;
        }

        for (var i = 0; i < parts.Length - 1; i++)
        {
            var at = text.IndexOf(parts[i], StringComparison.Ordinal);
            if (at < 0)
            {
                return false;
            }

            text = text[(at + parts[i].Length)..];
        }

        return parts.Length == 1 ? text.Length == parts[0].Length : text.EndsWith(parts[^1], StringComparison.Ordinal);
    }
}
