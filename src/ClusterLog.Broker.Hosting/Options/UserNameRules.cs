using System.Text.RegularExpressions;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>Maps a certificate's name to a user name, in the syntax of Kafka's ssl.principal.mapping.rules.</summary>
internal sealed partial class UserNameRules
{
    public const string Default = "DEFAULT";
    public const string Form = "comma-separated rules: DEFAULT, or RULE:pattern/replacement/ and optionally L or U";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private readonly List<Func<string, string?>> _rules = [];

    /// <exception cref="ArgumentException">The text is invalid.</exception>
    public UserNameRules(string text)
    {
        var position = 0;
        do
        {
            var rule = RuleSyntax().Match(text, position);
            if (!rule.Success)
            {
                throw new ArgumentException($"rule {_rules.Count + 1} is malformed");
            }

            _rules.Add(rule.Groups["pattern"].Success ? Compile(rule) : static name => name);
            position += rule.Length;
        }
        while (position < text.Length);
    }

    /// <summary>What is wrong with the text, or null.</summary>
    public static string? FindError(string text)
    {
        try
        {
            _ = new UserNameRules(text);
            return null;
        }
        catch (ArgumentException error)
        {
            return error.Message;
        }
    }

    /// <summary>The result of the first rule that matches the whole name; null if none does.</summary>
    /// <exception cref="RegexMatchTimeoutException">A pattern backtracks too much on this name.</exception>
    public string? Apply(string name) =>
        _rules.Select(rule => rule(name)).FirstOrDefault(static one => one is not null);

    private static Func<string, string?> Compile(Match rule)
    {
        // Parsed alone first, so that an unbalanced parenthesis cannot escape the anchors.
        var alone = new Regex(rule.Groups["pattern"].Value, RegexOptions.None, MatchTimeout);
        var pattern = new Regex($@"\A(?:{alone})\z", RegexOptions.CultureInvariant, MatchTimeout);
        var replacement =
            ReplacementToken().Replace(rule.Groups["replacement"].Value, token => Translate(token, alone));
        var letterCase = rule.Groups["case"].Value;
        return name => pattern.Match(name) is not { Success: true } match ? null : letterCase switch
        {
            "L" => match.Result(replacement).ToLowerInvariant(),
            "U" => match.Result(replacement).ToUpperInvariant(),
            _ => match.Result(replacement),
        };
    }

    // From Java's replacement syntax to .NET's, which would keep a reference to a missing group as text.
    private static string Translate(Match token, Regex pattern)
    {
        if (token.Groups["escaped"] is { Success: true, Value: var escaped })
        {
            return escaped == "$" ? "$$" : escaped;
        }

        var group = token.Groups["group"].Value;
        return pattern.GetGroupNames().Contains(group)
            ? $"${{{group}}}"
            : throw new ArgumentException($"'{token.Value}' is not a group of the pattern '{pattern}'");
    }

    [GeneratedRegex(
        @"\G\s*(?:DEFAULT|RULE:(?<pattern>(?:\\.|[^\\/])*)/(?<replacement>(?:\\.|[^\\/])*)/(?<case>[LU]?))\s*(?:,|\z)")]
    private static partial Regex RuleSyntax();

    [GeneratedRegex(@"\\(?<escaped>.)|\$(?:(?<group>[0-9]+)|\{(?<group>\w+)\})?")]
    private static partial Regex ReplacementToken();
}
