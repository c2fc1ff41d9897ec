using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Channels;

namespace ClusterLog.Protocol.Tests.Channels;

public sealed class ChannelGlobTests
{
    private static readonly (string Glob, string Regex)[] Tokens =
    [
        ("a", "a"), ("b", "b"), ("*", ".*"), ("?", "."), ("[ab]", "[ab]"), ("[^a]", "[^a]"), ("[c-a]", "[a-c]"),
        (@"\*", @"\*"), (@"[\]*]", @"[\]*]"),
    ];

    [Theory]
    [InlineData("a[bc", "ab", true)]
    [InlineData("a[", "ab", false)]
    [InlineData("a[]", "a]", false)]
    [InlineData("[^]", "x", true)]
    [InlineData(@"a\", @"a\", true)]
    [InlineData("?", "é", false)]
    public void IsMatch_UnusualPattern_AnswersAsRedisDoes(string pattern, string name, bool expected) =>
        Assert.Equal(expected, IsMatch(pattern, name));

    [Fact]
    public void IsMatch_ManyStars_Ends() =>
        Assert.False(IsMatch(string.Concat(Enumerable.Repeat("a*", 500)) + "b", new string('a', 1024)));

    [Fact]
    public void IsMatch_RandomPatterns_AgreesWithARegexAndThePrefix()
    {
        var random = new Random(55);
        for (var i = 0; i < 500; i++)
        {
            var tokens = random.GetItems(Tokens, random.Next(6));
            var pattern = string.Concat(tokens.Select(static token => token.Glob));
            var regex = new Regex($"^{string.Concat(tokens.Select(static token => token.Regex))}$");
            var prefix = Encoding.UTF8.GetString(ChannelGlob.PrefixOf(Encoding.UTF8.GetBytes(pattern)));
            for (var j = 0; j < 50; j++)
            {
                var name = random.GetString("aabc*]", random.Next(7));
                Assert.True(regex.IsMatch(name) == IsMatch(pattern, name), $"{pattern} on {name}");
                Assert.True(!regex.IsMatch(name) || name.StartsWith(prefix, StringComparison.Ordinal), pattern);
            }
        }
    }

    private static bool IsMatch(string pattern, string name) =>
        ChannelGlob.IsMatch(Encoding.UTF8.GetBytes(pattern), Encoding.UTF8.GetBytes(name));
}
