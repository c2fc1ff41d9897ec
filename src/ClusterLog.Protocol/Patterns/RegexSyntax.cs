using System.Text;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>Reads the structure of a valid pattern in .NET's syntax.</summary>
internal static partial class RegexSyntax
{
    /// <summary>
    /// Makes lazy loops over groups greedy, which does not change whether a text matches. If such a loop matches
    /// nothing, .NET's backtracking engine can repeat it until memory runs out.
    /// </summary>
    /// <returns>Null if that might change the result after all.</returns>
    public static string? WithoutLazyGroups(string pattern)
    {
        var greedy = new StringBuilder();
        var followsGroup = false;
        foreach (Match token in Token().Matches(pattern))
        {
            if (token.Groups["unusual"].Success)
            {
                return PossiblyLazy().IsMatch(pattern) ? null : pattern;
            }

            greedy.Append(followsGroup && token.Groups["lazy"].Success ? token.ValueSpan[..^1] : token.ValueSpan);
            followsGroup = token.Value == ")" || token.Groups["empty"].Success;
        }

        // Atomic groups keep their first match. So do lookarounds, which matters if their captures are used.
        var orderMatters = pattern.Contains("(?>", StringComparison.Ordinal)
            || (Lookaround().IsMatch(pattern) && UseOfCapture().IsMatch(pattern));
        return greedy.Length < pattern.Length && orderMatters ? null : greedy.ToString();
    }

    /// <summary>After an <c>unusual</c> token (a comment or nested class), the rest may be split wrongly.</summary>
    [GeneratedRegex(
        """
        (?<unusual> \(\?\# | \(\?[a-zA-Z+-]*[xX] | \[ (?> \^? \]? (\\c?. | [^\[\]\\])* ) \[ )
        | (?<open> \( \?? )
        | (?<quantifier> ( \? | (?<more>[*+]) | \{ (?<min>[0-9]+) (?<more>,[0-9]*)? \} ) (?<lazy>\?)? )
        | (?<empty> [$^] | \\[bBAzZG] | \\[1-9][0-9]* | \\k? [<'] [\w\P{IsBasicLatin}]+ [>'] )
        | \[ (?> \^? \]? (\\c?. | [^\]\\])* ) \]
        | \\c?. | .
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    public static partial Regex Token();

    /// <summary>White space and comments may stand between a quantifier and its question mark.</summary>
    [GeneratedRegex(@"[*+}\s]\?|[*+}]\s*(\(\?)?#[\s\S]*\)\?")]
    private static partial Regex PossiblyLazy();

    [GeneratedRegex(@"\(\?(<?[=!]|\()")]
    private static partial Regex Lookaround();

    [GeneratedRegex(@"\\[1-9k<']|\(\?\(")]
    private static partial Regex UseOfCapture();
}
