using System.Text;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Gateways.Tests.Bounds;

public sealed class WildcardTests
{
    [Fact]
    public void Matchers_RandomPatterns_AgreeWithBacktracking()
    {
        var random = new Random(1);
        for (var round = 0; round < 5_000; round++)
        {
            var text = random.GetString("aaaaaaaé", random.Next(round % 2 == 0 ? 6 : 200));
            var pattern = text;
            for (var edits = random.Next(5); edits > 0; edits--)
            {
                var at = random.Next(pattern.Length + 1);
                var rest = pattern[Math.Min(pattern.Length, at + random.Next(4))..];
                pattern = pattern[..at] + random.GetString("%%%_é", 1) + rest;
            }

            var parts = Likeness.ReadPattern(pattern, escape: null)!;
            var bytes = Encoding.UTF8.GetBytes(text);
            var expected = new Likeness("h", parts).Evaluate([new("h", bytes)]);
            Assert.True(expected == WildcardAutomaton.IsMatch(parts, bytes), $"{pattern} {text}");
            var glob = new GlobPattern(pattern.Replace('%', '*'));
            Assert.True(pattern.Contains('_') || expected == glob.Matches(text), $"{pattern} {text}");
        }
    }

    [Fact]
    public void Matchers_WorstCaseForBacktracking_Finish()
    {
        var text = new string('a', 1 << 20) + "b";
        var like = new Likeness("h", Likeness.ReadPattern($"%{new string('_', 4000)}b%", escape: null)!);
        Assert.True(like.Evaluate([new("h", Encoding.UTF8.GetBytes(text))]));
        Assert.True(new GlobPattern($"*{new string('a', 30_000)}b*").Matches(text));
    }
}
