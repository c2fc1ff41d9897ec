using System.Text.RegularExpressions;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Tests.Patterns;

public sealed class BoundedRegexTests
{
    private static readonly string Name = new('a', 255);

    [Theory]
    [InlineData("(){2000000000}")]
    [InlineData("((a?){9999}){9999}")]
    [InlineData("(?:(){90000}a)*")]
    [InlineData(@"\b{2000000000}")]
    [InlineData(@"(?<n>)\k'n'{2000000000}")]
    [InlineData("(?>(?:a*|()*)+?|b){2,500}")]
    [InlineData(@"(?=(a*)+?)\1")]
    [InlineData("(?x)(?>(a| )+ (?#) ?)")]
    [InlineData("()(?#){2000000000}")]
    [InlineData("(?x)() {2000000000}")]
    [InlineData("((){9999}[](]?){9999}")]
    [InlineData("((){9999}[a-[](]]?){9999}")]
    public void IsMatch_PatternThatOutrunsTheTimeout_IsRefused(string pattern)
    {
        var regex = Parse(pattern);

        Assert.False(regex.CanMatch(Name.Length));
        Assert.Throws<RegexMatchTimeoutException>(() => regex.IsMatch(Name));
    }

    [Theory]
    [InlineData(@"^(?!amq\.).*", true)]
    [InlineData(@"^(a)(?:b|a*)+?\1$", true)]
    [InlineData("^(?>(a|b)+?)$", false)]
    [InlineData(@"^(?=((?:a|b)+?))\1$", false)]
    [InlineData("^(?>a)(b|a*)+?$", true)]
    [InlineData("^(?#comment)(b|a*)+?$", true)]
    [InlineData("(?x) ^ ([a-z-[b]] | )+ ? $ # (", true)]
    [InlineData("^((?!dlq).)*$", true)]
    [InlineData("(?x) ^ (a | b){2,} $ # a comment", true)]
    [InlineData("^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$", false)]
    public void IsMatch_UsualPattern_Matches(string pattern, bool expected) =>
        Assert.Equal(expected, Parse(pattern).IsMatch(Name));

    [Fact]
    public void Cost_OfRandomPatterns_BoundsWhatAMatchAllocates()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var pattern = Draw(random, depth: 3);
            var frames = new RegexSyntax(new Regex(pattern)).Root.Cost.FramesFor(Name.Length);
            var regex = new BoundedRegex(pattern, RegexOptions.None, TimeSpan.FromMilliseconds(10));

            var before = GC.GetAllocatedBytesForCurrentThread();
            var error = Record.Exception(() => regex.IsMatch(Name));
            var bytes = GC.GetAllocatedBytesForCurrentThread() - before;

            Assert.True(error is null or RegexMatchTimeoutException, $"{pattern}: {error}");

            // The stacks grow by doubling, so they allocate up to four times what they hold.
            var bytesMax = (1 << 20) + (4 * 100 * Math.Min(frames, BoundedRegex.FramesMax));
            Assert.True(bytes <= bytesMax, $"{pattern} allocated {bytes} bytes for {frames} frames");
        }
    }

    [Fact]
    public void IsMatch_AfterADeepMatch_HasNotKeptItsStacks()
    {
        var regex = Parse("(a?){50000}");
        Assert.True(regex.IsMatch(Name));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(regex.IsMatch(Name));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1 << 20, long.MaxValue);
    }

    [Fact]
    public void StartList_CountsTimeFromTheFirstMatch()
    {
        var time = new SteppedTime();
        var isMatch = Parse("a").StartList(time);

        time.Hours++;
        Assert.True(isMatch(Name));

        time.Hours++;
        Assert.Throws<RegexMatchTimeoutException>(() => isMatch(Name));
    }

    private static BoundedRegex Parse(string pattern) => new(pattern, RegexOptions.None, TimeSpan.FromMinutes(1));

    private static string Draw(Random random, int depth)
    {
        var atom = depth == 0 || random.Next(4) == 0
            ? Pick("a", "()", "[a)]", @"\B", "(a|)", "(?:|a)", "(?=a)", "b")
            : $"{Pick("(", "(?:")}{Draw(random, depth - 1)}{Pick("", "|")}{Draw(random, depth - 1)})";
        return atom + Pick("", "", "?", "*", "+", "*?", "+?", "{30}", "{2,500}", "{500,}");

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    private sealed class SteppedTime : TimeProvider
    {
        public int Hours { get; set; }

        public override long GetTimestamp() => Hours * 3_600 * TimestampFrequency;
    }
}
