using System.Text.RegularExpressions;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Tests.Patterns;

public sealed class LinearMatcherTests
{
    private static readonly string[] Atoms =
        [.. @"a b A . \141 \x62 \n \w \p{Lu} [^a] []a] [a-c-[b]] [+--[] \( { ^ $ \b \B \z \Z \A".Split(' '), "a "];

    [Fact]
    public void IsMatch_RandomPatterns_AgreesWithBacktracking()
    {
        var random = new Random(1);
        for (var round = 0; round < 1_000; round++)
        {
            var pattern = Draw(random, depth: 2);
            var expected = new BoundedRegex(pattern, RegexOptions.None, TimeSpan.FromMinutes(1));
            var linear = Parse(pattern);
            for (var length = 0; length < 6; length++)
            {
                var text = random.GetString("aabA \n]", length);
                Assert.True(expected.IsMatch(text) == linear.IsMatch(text), $"{pattern} on '{text}'");
            }
        }
    }

    [Fact]
    public void IsMatch_MoreStatesThanTheCacheHolds_Matches()
    {
        var regex = Parse("(.*a.{25})+c");
        var text = new Random(1).GetString("ab", 20_000);

        Assert.True(regex.IsMatch($"{text}a{text[..25]}c"));
        Assert.False(regex.IsMatch($"{text}b{text[..25]}c"));
    }

    [Fact]
    public void IsMatch_ManyDifferentLetters_AllocatesLittle()
    {
        var letters = string.Concat(Enumerable.Range(0x4E00, 300).Select(code => (char)code));
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(Parse(letters).IsMatch(letters));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 << 20);
    }

    [Theory]
    [InlineData(@"(a)\1")]
    [InlineData("(?=a)")]
    [InlineData("(?>a)")]
    [InlineData("(a)?(?(1)b)")]
    [InlineData("(){2000000000}")]
    [InlineData("(a{1000}){1000}")]
    public void Constructor_PatternThatNeedsBacktrackingOrIsTooLarge_Throws(string pattern) =>
        Assert.Throws<NotSupportedException>(() => Parse(pattern));

    private static BoundedRegex Parse(string pattern) =>
        new(pattern, RegexOptions.NonBacktracking, TimeSpan.FromMinutes(1));

    private static string Draw(Random random, int depth)
    {
        var atom = Pick(Atoms);
        if (depth > 0)
        {
            var open = Pick("(", "(?<n>", "(?i:", "(?ms:", "(?x-i:");
            atom = $"{open}{Draw(random, depth - 1)}{Pick("", "|", "(?i)", "(?#[)")}{Draw(random, depth - 1)})";
        }

        return atom + Pick("", "", "", "", "?", "*", "+", "+?", "{2}", "{1,2}", "{2,}");

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }
}
