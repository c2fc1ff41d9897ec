using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// Patterns for routing keys, by the rules of AMQP's topic exchanges: words with dots between them, where <c>*</c> stands for one word
/// and <c>#</c> for any number. Immutable.
/// </summary>
internal sealed class RoutingPatterns
{
    private const char Separator = ',';

    private readonly WordPattern[] _patterns;

    private RoutingPatterns(WordPattern[] patterns) => _patterns = patterns;

    /// <summary>Reads patterns that commas part; spaces around them do not count.</summary>
    /// <param name="text">The patterns.</param>
    /// <param name="setting">What has the text, for the message of an error.</param>
    /// <exception cref="FilterException">One is empty, or has a wildcard within a word.</exception>
    public static RoutingPatterns Parse(string text, string setting = SubscriptionSetting.RoutingKeys)
    {
        var patterns = new List<WordPattern>();
        var at = 0;
        foreach (var given in text.Split(Separator))
        {
            var pattern = given.Trim();
            if (pattern.Length == 0)
            {
                throw FilterException.At(setting, at, "a pattern", "none");
            }

            if (Array.Find(pattern.Split('.'), HasWildcardInside) is { } word)
            {
                throw FilterException.At(setting, at, "* and # only as whole words", $"'{word}'");
            }

            patterns.Add(new(pattern));
            at += given.Length + 1;
        }

        return new RoutingPatterns([.. patterns]);
    }

    /// <summary>Whether any of the patterns describes the key. A record without one has an empty key, which only <c>#</c> describes.</summary>
    public bool Matches(string routingKey)
    {
        foreach (var pattern in _patterns)
        {
            if (pattern.Matches(routingKey))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasWildcardInside(string word) => word.Length > 1 && word.AsSpan().ContainsAny('*', '#');
}
