using System.Text;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// Handles other systems' syntax in filters and routing patterns. It applies to requests only: the grammar of stored
/// subscriptions is part of the replicated state machine and must be the same on brokers of every version.
/// </summary>
internal static partial class ForeignSyntax
{
    /// <summary>Rewrites the operators != and == as their SQL equivalents, except inside quotes.</summary>
    public static string ToSqlOperators(string filter)
    {
        var rewritten = new StringBuilder(filter.Length);
        char? quote = null;
        for (var i = 0; i < filter.Length; i++)
        {
            if (quote is null && filter.AsSpan(i) is ['!' or '=', '=', ..])
            {
                rewritten.Append(filter[i++] == '!' ? "<>" : "=");
                continue;
            }

            quote = filter[i] == quote ? null : quote ?? (filter[i] is '\'' or '"' ? filter[i] : null);
            rewritten.Append(filter[i]);
        }

        return rewritten.ToString();
    }

    /// <summary>Finds a wildcard that routing patterns would match literally; null if there is none.</summary>
    public static string? FindWildcard(string patterns) => Wildcard().Match(patterns) is { Success: true } match ? match.Value : null;

    [GeneratedRegex(
        """
        (?<=^|[./]|,\s?) [>+%?] (?=[./]|\s*(,|$))       # NATS, MQTT, SQL and glob wildcards as whole words
        | (?<=[A-Za-z]) % (?=\s*(,|$))                  # a SQL prefix match
        | ^\^ | \\\. | \( [^()|]* \| [^()]* \)          # regular expressions
        | \{ [^{},]* , [^{}]* \}                        # glob alternatives
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Wildcard();
}
