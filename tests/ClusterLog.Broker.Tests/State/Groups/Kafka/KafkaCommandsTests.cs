using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

/// <summary><see cref="GroupScript"/> also checks after each command that a replica restored from a checkpoint agrees.</summary>
public class KafkaCommandsTests
{
    private readonly GroupScript _script = new();

    [Fact]
    public void Commit_IsFencedByGenerationAndPhase()
    {
        Assert.Equal(GroupError.IllegalGeneration, Commit("a", 1));
        Assert.Equal(ErrorCode.None, Commit("", -1));
        Join(Classic("a"));
        TimeOut();
        Assert.Equal(GroupError.RebalanceInProgress, Commit("a", 1));
        Sync("a", 1);
        Join(Classic("b"));
        Assert.Equal(ErrorCode.None, Commit("a", 1, offset: 9));
        Assert.Equal(ErrorCode.UnknownMember, Commit("", -1));
        Join(Classic("a"));
        Assert.Equal(GroupError.IllegalGeneration, Commit("a", 1));
        Assert.True(_script.Group.FindPartition("t", 0) is { Offset: 9, Note: "note", LeaderEpoch: 3 });
    }

    [Fact]
    public void Join_OfAnotherProtocol_NeedsAnEmptyGroupAndRepeatsNoGeneration()
    {
        Join(Classic("a"));
        TimeOut();
        Assert.Equal(GroupError.InconsistentProtocol, Cause(_script.Join("native")));
        Assert.Equal(GroupError.InconsistentProtocol, Join(Consumer("b")));
        _script.Leave("a");
        Assert.Equal(ErrorCode.None, Cause(_script.Join("native")));
        Assert.Equal(GroupError.InconsistentProtocol, Join(Classic("a")));
        _script.Leave("native");
        _script.Apply(new DeleteCommand("g"));
        Join(Classic("a"));
        TimeOut();
        Assert.Equal(2, _script.Group.Classic!.Generation);
    }

    [Fact]
    public void Limits_RefuseMoreMembersAndBytes()
    {
        Join(Classic("a"));
        TimeOut();
        _script.Limits = _script.Limits with { MembersMax = 1 };
        Assert.Equal(ErrorCode.TooManyGroups, Join(Classic("b")));
        _script.Limits = _script.Limits with { BytesMax = _script.Table.SizeBytes };
        Assert.Equal(ErrorCode.TooManyGroups, Join(Classic("a", "range sticky")));
        Assert.Equal(ErrorCode.TooManyGroups, Sync("a", 1));
    }

    [Fact]
    public void RandomCommands_KeepReplicasEqualAndGenerationsRising()
    {
        var (random, highest) = (new Random(1), 0);
        _script.Topics.Set("t", 3);
        for (var step = 0; step < 10_000; step++)
        {
            var (id, instance) = ($"m{random.Next(3)}", random.Next(3) == 0 ? "static" : "");
            _ = random.Next(13) switch
            {
                < 3 => Join(Classic(id, random.GetItems(["x", "y", "x y", "y x"], 1)[0], instance)),
                3 => random.Next(2) == 0 ? Join(Consumer(id, instance, random.Next(2) == 0)) : Cause(_script.Join(id)),
                4 => TimeOut(),
                5 => Sync(id, highest),
                6 => Commit(id, random.Next(2) == 0 ? -1 : highest, random.Next(-1, 2)),
                7 => Cause(_script.Apply(random.Next(2) == 0 ? new DeleteCommand("g") : new DeleteOffsetsCommand("g", [new("t", [0, 7])]))),
                8 when _script.Table.Groups.Count > 0 && _script.MakePlan() is { } plan => Cause(_script.Apply(plan)),
                _ => Cause(_script.Leave(id)),
            };
            if (_script.Table.Groups.GetValueOrDefault("g") is { Classic: { } classic } group)
            {
                Assert.InRange(classic.Generation, highest, highest + 1);
                highest = classic.Generation;
                Assert.Equal(group.Members.Count == 0, classic.Phase == ClassicPhase.Empty);
                Assert.All(group.Members.Values, member => Assert.True(
                    member.Held.Count == 0 && (classic.IsJoining || ClassicMember.Of(member).MetadataOf(ClassicView.Of(group, member).Protocol) is not null)));
            }
        }

        Assert.True(highest > 100);
    }

    internal static MemberInfo Classic(string id, string protocols = "range", string instance = "") => Consumer(id, instance) with
    {
        Kafka = new ClassicMember(6_000, "consumer", [.. protocols.Split(' ').Select(static name => new ClassicProtocol(name, [1]))]),
    };

    internal static MemberInfo Consumer(string id, string instance = "", bool isAway = false) =>
        new(id, instance, "c", "h", "", 3_000, Subscription.Of(["t"], "")) { Kafka = new ConsumerMember(6_000, Subscription.Of(["t"], ""), "t.*", isAway) };

    internal static Enum Cause(GroupResult result) => (Enum?)result.Reason ?? result.Error;

    private Enum Join(MemberInfo member) => Cause(_script.Apply(new KafkaJoinCommand("g", member, IsNew: true, 1, _script.Limits)));

    private Enum TimeOut() => Cause(_script.Apply(new PhaseTimeoutCommand("g", _script.Table.Groups.GetValueOrDefault("g")?.Classic?.PhaseAt ?? 0, 1)));

    private Enum Sync(string id, int generation) =>
        Cause(_script.Apply(new SyncCommand("g", new(id, "", generation), _script.Limits.BytesMax, [(id, new([7], [new("t", [0, 1])]))])));

    private Enum Commit(string id, int generation, long offset = 5) =>
        Cause(_script.Apply(new KafkaCommitCommand("g", new(id, "", generation), 1, _script.Limits, [new("t", 2, 0, 0, offset, "note", 3)])));
}
