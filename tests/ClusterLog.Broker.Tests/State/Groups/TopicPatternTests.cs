using ClusterLog.Broker.State.Groups;

namespace ClusterLog.Broker.Tests.State.Groups;

public sealed class TopicPatternTests
{
    [Theory]
    [InlineData("*", "a", true)]
    [InlineData("*", "", true)]
    [InlineData("", "", false)]
    [InlineData("", "a", false)]
    [InlineData("a", "a", true)]
    [InlineData("a", "ab", false)]
    [InlineData("a*", "a", true)]
    [InlineData("a*", "abc", true)]
    [InlineData("*c", "abc", true)]
    [InlineData("*c", "abcd", false)]
    [InlineData("a*c", "abbc", true)]
    [InlineData("a*b*c", "axxbxbxc", true)]
    [InlineData("a*b*c", "axxcxb", false)]
    [InlineData("**a**", "bab", true)]
    [InlineData("a.b", "axb", false)]
    [InlineData("A*", "a1", false)]
    public void IsMatch_OfPatternAndName_GoesByStars(string pattern, string name, bool matches) =>
        Assert.Equal(matches, TopicPattern.IsMatch(pattern, name));

    [Fact]
    public void IsMatch_OfManyStars_EndsSoon() =>
        Assert.False(TopicPattern.IsMatch(string.Concat(Enumerable.Repeat("*a", 2_000)) + "b", new string('a', 249)));
}
