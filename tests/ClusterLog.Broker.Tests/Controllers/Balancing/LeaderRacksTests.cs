using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Controllers.Moves;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Controllers.Balancing;

public sealed class LeaderRacksTests
{
    [Theory]
    [InlineData("", "none", "123", "", "2 2 2")]
    [InlineData("b", "none", "123", "", "0 6 0")]
    [InlineData("b", "a, c", "123", "", "3 0 3")]
    [InlineData("b", "any", "123", "", "2 2 2")]
    [InlineData("", "nowhere", "123", "", "2 2 2")]
    [InlineData("", "b", "13", "", "3 3")]
    [InlineData("", "none", "123", "3", "3 3 0")]
    [InlineData("", "none", "3", "3", "6")]
    [InlineData("", "c", "123", "3", "0 0 6")]
    [InlineData("c", "none", "123", "3", "0 0 6")]
    [InlineData("", "b,c", "123", "3", "0 6 0")]
    public void Plan_ByRacksAndLinks_SharesTheLeaders(
        string ofCluster, string ofTopic, string able, string slow, string counts)
    {
        var scene = Scene("abc", ofCluster);
        Create(scene, "t", partitions: 6, replicas: 3, ofTopic);

        var plan = LeaderPlan.Of(scene.Snapshot, Ids(able), Ids(slow));

        Assert.Equal(counts, string.Join(' ', plan.Counts.OrderBy(pair => pair.Key).Select(pair => pair.Value)));
    }

    [Theory]
    [InlineData("", 3)]
    [InlineData("b,c", 3)]
    [InlineData("b", 2)]
    public void Plan_ForAPinOnASlowBroker_YieldsOnlyToRacks(string racks, int leader)
    {
        var scene = Scene("abc", racks);
        scene.Apply(new CreateTopicCommand("t", 1, 3, 5, [[3, 1, 2]]) { IsPinned = true });
        var partition = scene.Snapshot.Topics["t"].Partitions[0];
        var leaderRacks = new LeaderRacks(scene.Snapshot.Brokers);

        var plan = LeaderPlan.Of(scene.Snapshot, Ids("123"), Ids("3"));

        Assert.Equal(leader, plan.LeaderOf(partition.Group).Leader.Value);
        Assert.Equal(leader, leaderRacks.Order(partition)[0].Value);
        Assert.Equal(leader != 3, leaderRacks.PassesOverFirst(partition));
    }

    [Fact]
    public void Plan_WithASmallDifference_ToleratesNoLeaderOutsideTheRacks()
    {
        var scene = Scene("aab", "a");
        GroupId[] groups = [scene.Create(1, 1, 2, 3), scene.Create(1, 1, 2, 3)];

        var plan = LeaderPlan.Of(scene.Snapshot, Ids("123"));

        var waiting = Assert.Single(groups.Select(plan.LeaderOf), planned => planned.CanWait);
        Assert.Equal([1, 2], waiting.Tolerated!.Select(replica => replica.Value));
    }

    [Theory]
    [InlineData("a", "a", "b", "a")]
    [InlineData("a", "b", "b", "b")]
    [InlineData("a", "", "", "")]
    [InlineData("c", "b", "a", "c")]
    public void OfCluster_WhileBrokersDisagree_IsTheMostCommonValue(string one, string two, string three, string value)
    {
        string[] settings = [one, two, three];
        var scene = Scene("abc", "");
        foreach (var broker in scene.Snapshot.Brokers.Values)
        {
            scene.Apply(new RegisterBrokerCommand(broker with { LeaderRacks = settings[broker.BrokerId - 1] }));
        }

        var restored = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(scene.Snapshot));
        Assert.Equal(value, new LeaderRacks(restored.Brokers).OfCluster);
        Assert.Equal(
            settings.Select(setting => setting != value),
            Ids("123").Select(broker => RackFindings.Of(restored, LeaderPlan.Empty, broker).Outvoted is not null));
    }

    [Fact]
    public void NewPartitions_WithFewerReplicasThanRacks_BeginInALeaderRack()
    {
        var scene = Scene("aabbcc", "a");
        Create(scene, "t", partitions: 4, replicas: 2, "c");
        Prepare(scene, new AddPartitionsCommand("t", 8, []));

        var firsts = scene.Snapshot.Topics["t"].Partitions.Select(partition => partition.Replicas[0].Value);
        Assert.Equal([5, 5, 5, 5, 6, 6, 6, 6], firsts.Order());
    }

    [Fact]
    public void NewPartitions_WhileTheLeaderRackIsDown_GetAReplicaThere()
    {
        var placed = Placement.Spread(
            [1, 2, 3, 4, 5],
            partitions: 4,
            replicas: 3,
            new Dictionary<int, BrokerLoad>(),
            fitnessOf: broker => broker == 5 ? BrokerFitness.Unwritable : BrokerFitness.Healthy,
            mayLead: broker => broker == 5);

        Assert.All(placed, brokers => Assert.Equal(5, brokers[2]));
    }

    [Fact]
    public void Drain_OfTheReplicaInTheLeaderRack_StaysInThatRack()
    {
        var scene = Scene("abcc", "c");
        var group = scene.Create(1, 1, 3);
        scene.Create(1, 4);
        scene.Drain(3);

        scene.Round();

        Assert.Equal([1, 4], scene.Snapshot.ByGroup[group].Replicas.Select(replica => replica.Value));
    }

    [Fact]
    public void FewerReplicas_KeepTheOneInTheLeaderRack()
    {
        var scene = Scene("abc", "b");
        var group = scene.Create(1, 1, 2, 3);
        scene.Apply(new SetReplicaCountCommand("t00", 1));

        scene.Round();

        Assert.Equal(2, Assert.Single(scene.Snapshot.ByGroup[group].Replicas).Value);
    }

    [Fact]
    public void Rebalance_BringsAReplicaIntoTheLeaderRack_AndDoesNotLevelItAway()
    {
        var scene = Scene("abc", "c");
        GroupId[] groups = [.. Enumerable.Range(0, 6).Select(_ => scene.Create(1, 1, 2))];
        Assert.Equal(
            "t00/0 has no replica in its leader racks (c), like 5 other partitions: "
            + "run \"clusterlog rebalance --execute\"",
            RackFindings.Of(scene.Snapshot, LeaderPlan.Empty, 1).Unplaced);

        foreach (var move in RebalancePlan.Compute(scene.Snapshot, scene.Observe()))
        {
            scene.Move(move.Partition.Group, [.. move.Brokers]);
            scene.Finish(move.Partition.Group);
        }

        Assert.All(groups, group => Assert.False(scene.Snapshot.ByGroup[group].ReplicaOn(3).IsNone));
        Assert.Empty(RebalancePlan.Compute(scene.Snapshot, scene.Observe()));
        var findings = RackFindings.Of(scene.Snapshot, LeaderPlan.Of(scene.Snapshot, Ids("123")), 1);
        Assert.Equal(new("leads no partition, because it is outside the leader racks", null, null), findings);
    }

    [Theory]
    [InlineData("a,,b")]
    [InlineData("a,any")]
    [InlineData("none,a")]
    [InlineData("a\nb")]
    public void Setting_WithABadList_IsRefused(string racks) =>
        Assert.Throws<BrokerException>(() => TopicConfigText.Parse([new("leader.racks", racks)]));

    [Fact]
    public void Setting_OfAMirror_IsItsOwn()
    {
        var mirror = new TopicConfig { MirrorLink = "link", LeaderRacks = "here" };

        Assert.Equal("here", MirrorSettings.Merge(new() { LeaderRacks = "there" }, mirror).LeaderRacks);
        Assert.Null(MirrorSettings.RefuseChange(mirror, mirror with { LeaderRacks = "elsewhere" }));
    }

    private static HashSet<int> Ids(string digits) => [.. digits.Select(digit => digit - '0')];

    private static MoveScene Scene(string racks, string leaderRacks)
    {
        var scene = new MoveScene(racks.Length);
        scene.Apply(new SetFeatureLevelCommand(FeatureLevel.LeaderRacks));
        scene.SetRacks(racks, leaderRacks);
        return scene;
    }

    private static void Create(MoveScene scene, string name, int partitions, int replicas, string leaderRacks)
    {
        var config = SettingChanges.OfTopic($"leader.racks={leaderRacks}").ApplyTo(TopicConfig.Default);
        Prepare(scene, new CreateTopicCommand(name, partitions, replicas, 5, []) { Config = config });
    }

    private static void Prepare(MoveScene scene, MetadataCommand command)
    {
        var options = new MetadataOptions { BrokerCount = scene.Snapshot.Brokers.Count };
        scene.Apply(MetadataPreparation.Prepare(command, scene.Snapshot, options).Command!);
    }
}
