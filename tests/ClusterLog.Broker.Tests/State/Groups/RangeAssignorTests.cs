using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.Tests.State.Groups.Kafka;

namespace ClusterLog.Broker.Tests.State.Groups;

public class RangeAssignorTests
{
    [Fact]
    public void Assign_RandomGroups_GivesEvenContiguousRangesThatMatchAcrossTopics()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            var size = random.Next(1, 9);
            string[] ids = [.. Enumerable.Range(0, size).Select(i => random.Next(2) == 0 ? "" : $"i{9 - i}")];
            int[] subscribers = [.. Enumerable.Range(0, ids.Length).Where(i => i == 0 || random.Next(4) > 0)];
            var count = random.Next(1, 30);
            SharedTopic[] topics = [Topic(subscribers, count), Topic([0], 5), Topic([.. subscribers], count)];

            var shares = RangeAssignor.Assign(ids, topics);

            Assert.Equal(count, shares[0].Length);
            Assert.Equal(shares[0], shares[2]);
            Assert.Subset(subscribers.ToHashSet(), shares[0].ToHashSet());
            var loads = subscribers.Select(member => shares[0].Count(owner => owner == member)).ToList();
            Assert.InRange(loads.Max() - loads.Min(), 0, 1);
            var boundaries = shares[0].Zip(shares[0].Skip(1)).Count(static pair => pair.First != pair.Second);
            Assert.Equal(shares[0].Distinct().Count() - 1, boundaries);
        }
    }

    [Fact]
    public void Assign_StaticMembersInAnyJoinOrder_KeepTheirRanges()
    {
        var random = new Random(2);
        string[] ids = ["a", "b", "c", "", ""];
        for (var round = 0; round < 50; round++)
        {
            random.Shuffle(ids);
            var share = RangeAssignor.Assign(ids, [Topic([0, 1, 2, 3, 4], 7)])[0];
            Assert.Equal(["a", "a", "b", "b", "c", "", ""], share.Select(member => ids[member]));
        }
    }

    [Fact]
    public void Plan_FollowsTheAssignorThatMostMembersName()
    {
        var script = new GroupScript();
        script.Topics.Set("t", 6);
        Assert.Equal("uniform", Join("a", ""));
        Assert.Equal("range", Join("b", "range"));
        Assert.Equal("range", Join("c", "uniform"));
        Assert.Equal("aabbcc", Targets());
        Assert.Equal("uniform", Join("a", "uniform"));
        Assert.Equal("uniform", Join("d", "", instance: "first"));
        Assert.NotEqual("ddaabc", Targets());
        Assert.Equal("range", Join("a", "range"));
        Assert.Equal("ddaabc", Targets());

        string Targets() =>
            string.Concat(script.Group.Topics["t"].Partitions.Select(static one => one.Target!.Info.Id));

        string Join(string id, string assignor, string instance = "")
        {
            var info = KafkaCommandsTests.Consumer(id, instance);
            info = info with { Kafka = (ConsumerMember)info.Kafka! with { Assignor = assignor } };
            script.Apply(new KafkaJoinCommand("g", info, IsNew: true, 1, script.Limits));
            script.Plan();
            return ServerAssignors.Of(script.Group);
        }
    }

    private static SharedTopic Topic(int[] subscribers, int partitions) => new(subscribers, new int[partitions], []);
}
