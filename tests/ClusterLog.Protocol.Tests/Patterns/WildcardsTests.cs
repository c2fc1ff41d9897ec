using System.Text.RegularExpressions;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Tests.Patterns;

public sealed class WildcardsTests
{
    [Fact]
    public void WordPattern_RandomPatterns_AgreeWithTheRecursiveDefinition() =>
        Assert.All(Enumerable.Range(0, 5_000), static seed =>
        {
            var random = new Random(seed);
            var pattern = string.Join('.', random.GetItems(["a", "ab", "", "a*", "*", "#"], random.Next(6)));
            var key = string.Join('.', random.GetItems(["a", "ab", "", "a*"], random.Next(5)));

            Assert.Equal(Matches(WordsOf(pattern), WordsOf(key)), new WordPattern(pattern).Matches(key));
        });

    [Fact]
    public void GlobPattern_RandomPatterns_AgreeWithARegularExpression() =>
        Assert.All(Enumerable.Range(0, 2_000), static seed =>
        {
            var random = new Random(seed);
            var (pattern, text) = (random.GetString("ab*", random.Next(7)), random.GetString("ab", random.Next(7)));
            var expression = $"^{pattern.Replace("*", ".*", StringComparison.Ordinal)}$";

            Assert.Equal(Regex.IsMatch(text, expression), new GlobPattern(pattern).Matches(text));
        });

    private static string[] WordsOf(string text) => text.Length == 0 ? [] : text.Split('.');

    private static bool Matches(string[] pattern, string[] key) => pattern switch
    {
        [] => key.Length == 0,
        ["#", .. var rest] => Matches(rest, key) || (key.Length > 0 && Matches(pattern, key[1..])),
        [var word, .. var rest] => key.Length > 0 && (word == "*" || word == key[0]) && Matches(rest, key[1..]),
    };
}
