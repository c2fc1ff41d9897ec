using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Filters;

/// <summary>
/// Patterns for routing keys, by the rules of AMQP's topic exchanges: words with dots between them, where <c>*</c> stands for one word
/// and <c>#</c> for any number. Immutable.
/// </summary>
internal sealed class RoutingPatterns
{
    private const char Separator = ',';
    private const string One = "*";
    private const string Many = "#";

    private readonly WildcardPart<string>[][] _patterns;

    private RoutingPatterns(WildcardPart<string>[][] patterns) => _patterns = patterns;

    /// <summary>Reads patterns that commas part; spaces around them do not count.</summary>
    /// <param name="text">The patterns.</param>
    /// <param name="setting">What has the text, for the message of an error.</param>
    /// <exception cref="FilterException">One is empty, or has a wildcard within a word.</exception>
    public static RoutingPatterns Parse(string text, string setting = SubscriptionSetting.RoutingKeys)
    {
        var patterns = new List<WildcardPart<string>[]>();
        var at = 0;
        foreach (var given in text.Split(Separator))
        {
            var pattern = given.Trim();
            if (pattern.Length == 0)
            {
                throw FilterException.At(setting, at, "a pattern", "none");
            }

            patterns.Add([.. pattern.Split('.').Select(word => Read(word, at, setting))]);
            at += given.Length + 1;
        }

        return new RoutingPatterns([.. patterns]);
    }

    /// <summary>Whether any of the patterns describes the key. A record without one has an empty key, which only <c>#</c> describes.</summary>
    public bool Matches(string routingKey)
    {
        foreach (var pattern in _patterns)
        {
            if (Wildcards.IsMatch(pattern, new RoutingKey(routingKey)))
            {
                return true;
            }
        }

        return false;
    }

    private static WildcardPart<string> Read(string word, int at, string setting) => word switch
    {
        One => new(WildcardKind.One, null!),
        Many => new(WildcardKind.Many, null!),
        _ when word.AsSpan().ContainsAny('*', '#') =>
            throw FilterException.At(setting, at, "* and # as words of their own", $"'{word}'"),
        _ => new(WildcardKind.Literal, word),
    };
}
