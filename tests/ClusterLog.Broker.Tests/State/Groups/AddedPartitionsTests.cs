using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Groups;

public sealed class AddedPartitionsTests
{
    private readonly GroupScript _script = new();

    [Theory]
    [InlineData(FeatureLevel.Safeguards, false, AssignedPartition.FromStart)]
    [InlineData(FeatureLevel.Safeguards, true, AssignedPartition.FromStart)]
    [InlineData(FeatureLevel.LeasedLimit, true, -1)]
    public void Plan_AfterAResize_StartsOnlyLaterPartitionsAtTheirStart(int level, bool isStopped, long expected)
    {
        _script.Topics.SetLevel(level);
        _script.Topics.Set("t", 1);
        _script.Topics.Set("t", 2);
        Assert.Equal([-1, -1], Join("a"));
        _script.Commit("a", 0, 7);
        if (isStopped)
        {
            _script.Leave("a");
        }

        _script.Topics.Set("t", 3);

        Assert.Equal([7, -1, expected], Join(isStopped ? "b" : "a"));
    }

    [Fact]
    public void Plan_ForATopicCreatedWhileStopped_StartsAPatternMatchAtItsStart_ButNotANewlyNamedTopic()
    {
        _script.Topics.SetLevel(FeatureLevel.Safeguards);
        _script.Topics.Set("t", 1);
        Join("a", topics: "", pattern: "t*");
        _script.Commit("a", 0, 7);
        _script.Leave("a");
        _script.Topics.Set("t2", 1);
        _script.Topics.Set("u", 1);
        _script.Topics.Delete("t");
        _script.Plan();

        Assert.Equal([AssignedPartition.FromStart, -1], Join("b", topics: "u", pattern: "t*"));
        _script.Leave("b");
        Assert.Equal([AssignedPartition.FromStart, -1], Join("c", topics: "u", pattern: "t*"));
    }

    private long[] Join(string id, string topics = "t", string pattern = "")
    {
        _script.Join(id, topics, pattern: pattern);
        _script.Plan();
        return [.. _script.AnswerOf(id).Assignment.Select(static grant => grant.CommittedOffset)];
    }
}
