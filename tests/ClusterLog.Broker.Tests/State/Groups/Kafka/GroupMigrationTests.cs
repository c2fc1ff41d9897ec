using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.State.Groups.Kafka.KafkaCommandsTests;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

/// <summary><see cref="GroupScript"/> also checks after each command that a restored replica agrees.</summary>
public class GroupMigrationTests
{
    private readonly GroupScript _script = new();

    public GroupMigrationTests()
    {
        _script.Topics.Set("t", 4);
        _script.Topics.SetLevel(FeatureLevel.KafkaTools);
    }

    [Fact]
    public void Upgrade_KeepsOwnersAndCommits_AndFencesAPartitionThatHasMoved()
    {
        Stabilize(Cooperative("a"), 0, 1, 2, 3);
        Assert.Equal(ErrorCode.None, Join(Consumer("b")));
        _script.Plan();
        Assert.Equal("aaaa", Owners());
        var moving = _script.Group.Topics["t"].Partitions.First(static one => one.RevokedAt > 0).Number;
        Assert.Equal(ErrorCode.None, Commit("a", 1, moving));

        Join(Cooperative("a"));
        _script.Obey("a");
        Assert.Equal(GroupError.IllegalGeneration, Commit("a", 1, moving));
        Assert.Equal(ErrorCode.None, Commit("a", 1, Owners().IndexOf('a', StringComparison.Ordinal)));
        Assert.Equal(GroupError.IllegalGeneration, Commit("a", (int)_script.Index + 1, 0));
        Assert.Equal(GroupError.InconsistentProtocol, Cause(_script.Join("native")));
        Assert.Equal(GroupError.InconsistentProtocol, Join(Cooperative("c", assignor: "other")));
        Assert.Equal(GroupError.InconsistentProtocol, Join(Consumer("a")));
    }

    [Fact]
    public void Upgrade_DuringARebalance_KeepsWhatCooperativeMembersStillOwn()
    {
        Stabilize(Cooperative("a"), 0, 1, 2, 3);
        Join(Cooperative("b"));
        Join(Cooperative("a", [0, 1, 3, 9, -1]));
        Assert.Equal(ClassicPhase.Syncing, _script.Group.Classic!.Phase);
        Join(Consumer("c"));
        Assert.Equal("aa-a", Owners());
    }

    [Fact]
    public void Downgrade_AcceptsEachMembersGenerationUntilTheRebalanceEnds()
    {
        Join(Consumer("a"));
        Join(Cooperative("b"));
        var generation = (int)_script.Index;
        Join(Cooperative("c"));
        _script.Plan();
        _script.Topics.Set("t", 5);
        var latePlan = _script.MakePlan()!;

        _script.Leave("a");
        Assert.Equal(ErrorCode.None, Commit("b", generation, 0));
        Join(Cooperative("b"));
        Join(Cooperative("c"));
        _script.Apply(latePlan);
        Assert.Equal("-----", Owners());
        Assert.Equal(ClassicPhase.Syncing, _script.Group.Classic!.Phase);
        Assert.True(_script.Group.Classic.Generation > generation);
        Assert.Equal(GroupError.IllegalGeneration, Commit("b", generation, 0));
    }

    [Fact]
    public void StaticMember_ThatRestartsWithTheOtherProtocol_KeepsItsPartitions()
    {
        Stabilize(Cooperative("a") with { InstanceId = "i" }, 0, 1, 2, 3);
        Join(Consumer("b", "i"));
        Assert.Equal("bbbb", Owners());
        Assert.Equal(ErrorCode.InstanceReplaced, KafkaRules.RefuseGeneration(_script.Group, new("a", "i", 1))!.Error);
        Join(Cooperative("c") with { InstanceId = "i" });
        Assert.Equal(ClassicPhase.Syncing, _script.Group.Classic!.Phase);
    }

    [Theory]
    [InlineData("connect", "default", false, false)]
    [InlineData("consumer", "stream", true, false)]
    [InlineData("consumer", "custom", false, true)]
    [InlineData("consumer", "cooperative-sticky", true, true)]
    public void Upgrade_DependsOnTheProtocolTypeAndUserData(string type, string assignor, bool hasData, bool converts)
    {
        var member = Cooperative("a", assignor: assignor, hasData: hasData);
        member = member with { Kafka = (ClassicMember)member.Kafka! with { ProtocolType = type } };
        Join(member);
        Assert.Equal(converts, GroupConverts());
        _script.Leave("a", "b");

        Join(member);
        Sync("a", [0, 0, .. Encode([0]), .. UserData(hasData)]);
        Assert.Equal(converts, GroupConverts());

        bool GroupConverts() => Join(Consumer("b")) is ErrorCode.None && _script.Group.Classic is null;
    }

    [Fact]
    public void Upgrade_BelowTheFeatureLevel_IsRefused()
    {
        _script.Topics.SetLevel(FeatureLevel.KafkaTools - 1);
        Stabilize(Cooperative("a"), 0);
        Assert.Equal(GroupError.InconsistentProtocol, Join(Consumer("b")));
    }

    [Fact]
    public void Upgrade_ProposedBeforeTheAssignment_WaitsForAnotherProposal()
    {
        Join(Cooperative("a"));
        var early = Propose(Consumer("b"));
        Sync("a", [0, 0, .. Encode([2]), .. UserData(false)]);
        _script.Apply(early);
        Assert.NotNull(_script.Group.Classic);
        Join(Consumer("b"));
        Assert.Equal("--a", Owners());
    }

    [Fact]
    public void RandomCommands_KeepReplicasEqualAndTheGroupInOneMode()
    {
        var (random, conversions, wasClassic) = (new Random(1), 0, false);
        Join(Consumer("k0"));
        for (var step = 0; step < 3_000; step++)
        {
            var (number, instance) = (random.Next(2), random.Next(4) == 0 ? "static" : "");
            _ = random.Next(9) switch
            {
                < 2 => Join(Cooperative($"c{number}", [random.Next(4)]) with { InstanceId = instance }),
                2 => Join(Consumer($"k{number}", instance)),
                3 => Sync($"c{number}", [0, 0, .. Encode([random.Next(4)]), .. UserData(false)]),
                4 when _script.MakePlan() is { } plan => Cause(_script.Apply(plan)),
                5 => Commit($"c{number}", random.Next((int)_script.Index), random.Next(4)),
                6 => Cause(_script.Leave($"c{number}")),
                _ => Cause(_script.Leave($"k{number}")),
            };
            var (members, classic) = (_script.Group.Members.Values.ToList(), _script.Group.Classic);
            var hasKip848 = members.Exists(static one => one.Info.Kafka is ConsumerMember);
            Assert.Equal(hasKip848, classic is null && members.Count > 0);
            Assert.True(classic is not { IsJoining: false } || members.TrueForAll(static one => one.Held.Count == 0));
            conversions += members.Count > 1 && wasClassic == (classic is null) ? 1 : 0;
            wasClassic = classic is not null;
        }

        Assert.True(conversions > 100, $"{conversions} conversions");
    }

    [Fact]
    public void ClassicMetadata_TruncatedOrMutated_IsReadOrRefused()
    {
        var random = new Random(1);
        var whole = ((ClassicMember)Cooperative("a", [1, 2], hasData: true).Kafka!).Protocols[0].Metadata;
        Assert.Equal([("t", 1), ("t", 2)], ClassicMetadata.ReadSubscription(whole)!.Partitions.Order());
        Assert.Null(ClassicMetadata.ReadSubscription(whole.AsSpan(..^1)));
        for (var round = 0; round < 2_000; round++)
        {
            var bytes = whole[..random.Next(1, whole.Length + 1)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next();
            Assert.InRange(ClassicMetadata.ReadSubscription(bytes)?.Partitions.Count ?? 0, 0, bytes.Length / 4);
            Assert.InRange(ClassicMetadata.ReadAssignment(bytes)?.Partitions.Count ?? 0, 0, bytes.Length / 4);
        }
    }

    private static byte[] Encode(int[] partitions) =>
    [
        0, 0, 0, 1, 0, 1, (byte)'t', 0, 0, 0, (byte)partitions.Length,
        .. partitions.SelectMany(static partition => BitConverter.GetBytes(partition).AsEnumerable().Reverse()),
    ];

    private static byte[] UserData(bool hasData) => hasData ? [0, 0, 0, 1, 7] : [255, 255, 255, 255];

    private static MemberInfo Cooperative(
        string id, int[]? owned = null, string assignor = "cooperative-sticky", bool hasData = false)
    {
        byte[] subscription = [0, 1, 0, 0, 0, 1, 0, 1, (byte)'t', .. UserData(hasData), .. Encode(owned ?? [])];
        return Consumer(id) with { Kafka = new ClassicMember(6_000, "consumer", [new(assignor, subscription)]) };
    }

    private string Owners() =>
        string.Concat(_script.Group.Topics["t"].Partitions.Select(static one => one.Owner?.Info.Id ?? "-"));

    private void Stabilize(MemberInfo member, params int[] assigned)
    {
        Join(member);
        Assert.Equal(ErrorCode.None, Sync(member.Id, [0, 0, .. Encode(assigned), .. UserData(false)]));
    }

    private KafkaJoinCommand Propose(MemberInfo member) => GroupMigration.Allow(
        new("g", member, IsNew: true, 1, _script.Limits),
        _script.Table.Groups.GetValueOrDefault("g"),
        _script.Topics.Snapshot);

    private Enum Join(MemberInfo member) => Cause(_script.Apply(Propose(member)));

    private Enum Sync(string id, byte[] assignment)
    {
        if (_script.Group.Classic is { Phase: ClassicPhase.Gathering } gathering)
        {
            _script.Apply(new PhaseTimeoutCommand("g", gathering.PhaseAt, 1));
        }

        var claim = new MemberClaim(id, "", _script.Group.Classic?.Generation ?? 1);
        return Cause(_script.Apply(new SyncCommand("g", claim, _script.Limits.BytesMax, [(id, new(assignment, []))])));
    }

    private Enum Commit(string id, int generation, int partition) => Cause(_script.Apply(
        new KafkaCommitCommand("g", new(id, "", generation), 1, _script.Limits, [new("t", 2, partition, 0, 5, "")])));
}
