using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

/// <summary>A tick is 100 ms. Sessions last 3 s and rebalances 6 s.</summary>
public sealed class ClassicCoordinatorTests : IDisposable
{
    private readonly HandGroups _groups = new();

    public void Dispose() => _groups.Dispose();

    [Fact]
    public void Join_WithinTheInitialDelay_SharesAGenerationAndVotesOnTheProtocol()
    {
        Task<ClassicView>[] joins = [Join("a", "own range sticky"), Join("b", "sticky range"), Join("c", "sticky range")];
        Assert.Equal(GroupError.InconsistentProtocol, Refusal(Join("d", "own")));
        var views = Array.ConvertAll(joins, Await);
        Assert.All(views, static view => Assert.Equal((1, "a", "sticky"), (view.Generation, view.LeaderId, view.Protocol)));
        Assert.Equal([3, 0, 0], views.Select(static view => view.Members.Count));

        var follower = Sync("b", 1);
        Assert.False(follower.IsCompleted);
        Assert.Equal([0], Await(Sync("a", 1)).Assignment);
        Assert.Equal([1], Await(follower).Assignment);
        Assert.Empty(Await(Sync("c", 1)).Assignment);
        Assert.Equal([1], _groups.Describe().Members[1].Assigned.Single().Partitions);
    }

    [Fact]
    public void Join_UnderAnUnknownId_NeedsItIssued()
    {
        Assert.Equal(ErrorCode.UnknownMember, Refusal(Join("a", isNew: false)));
        _groups.Machine.Classic.Issue("g", "a");
        Assert.Equal("a", Await(Join("a", isNew: false)).LeaderId);
    }

    [Fact]
    public void Join_Unchanged_RebalancesOnlyForTheLeader()
    {
        Stabilize();
        Assert.Equal(1, Await(Join("b")).Generation);
        Assert.Equal(ErrorCode.None, Beat("a", 1));
        var (first, retry) = (Join("a"), Join("a"));
        Assert.Equal(GroupError.RebalanceInProgress, Refusal(first));
        Assert.Equal(GroupError.RebalanceInProgress, Beat("b", 1));
        Assert.Equal((2, 2), (Await(Join("b")).Generation, Await(retry).Generation));
        Assert.Equal(GroupError.IllegalGeneration, Beat("b", 1));
    }

    [Theory]
    [InlineData("", "b")]
    [InlineData("static", "a b")]
    public void RebalanceTimeout_RemovesDynamicMembersThatOnlyHeartbeat(string instance, string remaining)
    {
        Stabilize(instance);
        var join = Join("b", "range sticky");
        _groups.Cluster.TickUntil(() => Beat("a", 1) is not GroupError.RebalanceInProgress);
        Assert.Equal(remaining.Split(' '), Await(join).Members.Select(static member => member.Id));
    }

    [Fact]
    public void Sync_ThatTheLeaderNeverSends_RemovesTheLeader()
    {
        Array.ForEach([Join("a"), Join("b")], join => Await(join));
        var sync = Sync("b", 1);
        _groups.Cluster.TickUntil(() => Beat("a", 1) is ErrorCode.UnknownMember);
        Assert.Equal(GroupError.RebalanceInProgress, Refusal(sync));
        Assert.Equal("b", Await(Join("b", isNew: false)).LeaderId);
    }

    [Fact]
    public void Session_ThatExpires_StartsARebalance()
    {
        Stabilize();
        _groups.Cluster.TickUntil(() => Beat("a", 1) is GroupError.RebalanceInProgress);
        Assert.Equal(ErrorCode.UnknownMember, Beat("b", 1));
    }

    [Fact]
    public void StaticMember_ThatRestarts_InheritsTheAssignmentAndFencesItsPredecessor()
    {
        Stabilize("static");
        Assert.True(Await(Join("a2", instance: "static")).IsStable);
        Assert.Equal([0], Await(Sync("a2", 1)).Assignment);
        Assert.Equal(ErrorCode.None, Beat("b", 1));
        Assert.Equal(ErrorCode.InstanceReplaced, Refusal(Join("a", instance: "static", isNew: false)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Failover_KeepsTheGenerationAndAnyRebalance(bool isRebalancing)
    {
        Stabilize();
        var waiting = isRebalancing ? Join("a") : null;
        _groups.Cluster.Cut(_groups.Leader);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        if (waiting is null)
        {
            Assert.Equal(ErrorCode.None, Beat("a", 1));
            Assert.Equal([1], Await(Sync("b", 1)).Assignment);
            return;
        }

        Assert.Equal((2, 2), (Await(Join("b", isNew: false)).Generation, Await(Join("a", isNew: false)).Generation));
        Assert.Equal(ErrorCode.NotLeader, Refusal(waiting));
    }

    [Theory]
    [InlineData(29, 2)]
    [InlineData(31, 0)]
    public void ExpireIfAbandoned_RemovesMembersOnlyAfterTheirSessions(int ticks, int remaining)
    {
        Stabilize();
        _groups.Cluster.Tick(ticks);
        _groups.Machine.Classic.ExpireIfAbandoned("g");
        _groups.Cluster.Tick();
        Assert.Equal(remaining, _groups.Describe().Members.Count);
    }

    private void Stabilize(string instance = "")
    {
        Array.ForEach([Join("a", instance: instance), Join("b")], join => Await(join));
        Await(Sync("a", 1));
    }

    private Task<ClassicView> Join(string id, string protocols = "range", string instance = "", bool isNew = true) =>
        Send((work, machine) => machine.Classic.Join(work, "g", KafkaCommandsTests.Classic(id, protocols, instance), isNew));

    private Task<ClassicView> Sync(string id, int generation) => Send((work, machine) => machine.Classic.Sync(
        work, "g", new(id, "", generation), [("a", new([0], [new("t", [0])])), ("b", new([1], [new("t", [1])]))]));

    private Enum Beat(string id, int generation) => KafkaCommandsTests.Cause(_groups.Machine.Classic.Heartbeat("g", new(id, "", generation)));

    private Task<ClassicView> Send(Action<KafkaGroupWork<Task<ClassicView>>, GroupCoordinator> serve)
    {
        var work = new KafkaGroupWork<Task<ClassicView>>(_groups.Info, serve) { DeadlineMilliseconds = long.MaxValue };
        _groups.Send(work);
        return work.Answer.IsCompletedSuccessfully ? work.Answer.Result : work.Answer.Unwrap();
    }

    private ClassicView Await(Task<ClassicView> answer)
    {
        _groups.Cluster.TickUntil(() => answer.IsCompleted);
        return answer.GetAwaiter().GetResult();
    }

    private Enum Refusal(Task<ClassicView> answer)
    {
        var error = Assert.Throws<BrokerException>(() => Await(answer));
        return error.Reason ?? error.Code;
    }
}
