using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

public class TopicRegexTests
{
    private readonly TestTopics _topics = new();

    public TopicRegexTests() => Array.ForEach(["Ab", "a-b", "a.b", "a1b", "a_b", "ab"], name => _topics.Set(name, 1));

    [Theory]
    [InlineData("[[:alpha:]]+", "Ab ab")]
    [InlineData("a[[:digit:]_]b", "a1b a_b")]
    [InlineData("a[[:digit:]-.]b", "a-b a.b a1b")]
    [InlineData("a[[:^alnum:]]b", "a-b a.b a_b")]
    [InlineData("a[^[:punct:]]b", "a1b")]
    [InlineData("a[]_[-]b", "a-b a_b")]
    [InlineData(@"\Qa.\Eb", "a.b")]
    [InlineData(@"a\Q.b", "a.b")]
    [InlineData(@"a\\Qb|ab", "ab")]
    [InlineData("(?P<first>a)(?<second>b)", "ab")]
    [InlineData(@"\pLb", "Ab ab")]
    [InlineData(@"a[\pN\x{2e}]b|a\_b", "a.b a1b a_b")]
    [InlineData(@"\p{^Lu}b", "ab")]
    [InlineData("(?U)a.+b", "a-b a.b a1b a_b")]
    [InlineData("(?iU:AB)", "Ab ab")]
    public void Match_Re2Syntax_FindsTheTopicsThatKafkaFinds(string pattern, string expected) =>
        Assert.Equal(expected, string.Join(' ', Match(pattern).Order(StringComparer.Ordinal)));

    [Theory]
    [InlineData("[[:letter:]]")]
    [InlineData("[[:alpha:]](")]
    [InlineData(@"(a)\1")]
    public void Match_InvalidPattern_IsRefused(string pattern) =>
        Assert.Equal(GroupError.InvalidRegex, Assert.Throws<BrokerException>(() => Match(pattern)).Reason);

    [Fact]
    public void Translate_RandomQuotedText_MatchesOnlyItself()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var text = random.GetString(@"ab.[]()\Q^$*?{}|:P<-", random.Next(1, 12));
            var pattern = $@"\A{Re2Syntax.Translate($@"\Q{text}\E")}\z";
            Assert.Matches(pattern, text);
            Assert.DoesNotMatch(pattern, text[1..]);
        }
    }

    private string[] Match(string pattern) => new TopicRegexCache().Match(pattern, _topics.Snapshot);
}
