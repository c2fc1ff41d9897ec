using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>What a coordinator's leader does beside its log: sessions, answers that are held back, plans, and the next leader.</summary>
public sealed class GroupCoordinatorTests : IDisposable
{
    private readonly HandGroups _groups = new();

    public void Dispose() => _groups.Dispose();

    [Fact]
    public void Heartbeat_ThatIsSteady_ProposesNothingAndLetsTheGroupRest()
    {
        using var groups = new HandGroups(mayRest: true);
        var answer = groups.Beat("a");
        Assert.Equal(4, answer.Assignment.Count);
        var replica = groups.Cluster[groups.Leader].Replica(groups.Info.Group);
        var last = replica.Log.LastIndex;
        for (var i = 0; i < 20; i++)
        {
            groups.Cluster.Tick(20);
            groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        }

        Assert.Equal(last, replica.Log.LastIndex);
        Assert.True(replica.IsQuiet);
    }

    [Fact]
    public void Heartbeat_WhileNothingChanges_IsHeldUntilSomethingDoes()
    {
        var answer = _groups.Beat("a");
        var heartbeat = HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000);
        var held = _groups.Look(heartbeat);
        Assert.Equal((null, 3_000), (held.Response, held.HeldMs));
        Assert.False(held.Held!.Ended.IsCompleted);

        // Somebody joins, which costs the member two partitions.
        Assert.Empty(_groups.Beat("b").Assignment);
        Assert.True(held.Held.Ended.IsCompleted);
        answer = _groups.Look(heartbeat with { IsSeen = true, Held = held.Held, WaitedMs = 10 }).Response!;
        Assert.Equal(2, answer.Assignment.Count);

        // It still has the other two, and is asked again soon.
        held = _groups.Look(HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000));
        Assert.InRange(held.HeldMs, 1, 500);
        var other = _groups.Look(HandGroups.Heartbeat("b", _groups.Beat("b").MemberEpoch, waitMs: 3_000));
        Assert.False(other.Held!.Ended.IsCompleted);
        _groups.Beat("a", answer.MemberEpoch, "0 1");
        Assert.True(other.Held.Ended.IsCompleted);
        Assert.Equal([2, 3], _groups.Beat("b").Assignment.Select(static granted => granted.Partition));
    }

    [Fact]
    public void Heartbeat_WhoseTimeIsOver_IsAnsweredThatNothingHasChanged()
    {
        var answer = _groups.Beat("a");
        var heartbeat = HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000);
        var held = _groups.Look(heartbeat);
        var again = _groups.Look(heartbeat with { IsSeen = true, Held = held.Held, WaitedMs = 3_000 }).Response!;
        Assert.Equal(answer.MemberEpoch, again.MemberEpoch);
    }

    [Fact]
    public void Heartbeat_AfterAnotherOne_EndsTheWaitOfTheEarlier()
    {
        var answer = _groups.Beat("a");
        var heartbeat = HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000);
        var first = _groups.Look(heartbeat).Held!;
        var second = _groups.Look(heartbeat).Held!;
        Assert.True(first.IsOvertaken && first.Ended.IsCompleted);
        Assert.NotNull(_groups.Look(heartbeat with { IsSeen = true, Held = first }).Response);
        Assert.False(second.Ended.IsCompleted);
    }

    [Fact]
    public void Heartbeat_ThatArrivesAfterALaterOne_ChangesNothing()
    {
        var joined = HandGroups.Heartbeat("a", 0) with { Member = HandGroups.Heartbeat("a", 0).Member with { Rack = "r" } };
        var answer = _groups.Beat("a");
        _groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        var last = _groups.Cluster[_groups.Leader].Replica(_groups.Info.Group).Log.LastIndex;
        Assert.Equal(answer.MemberEpoch, _groups.Look(joined).Response!.MemberEpoch);
        Assert.Equal(last, _groups.Cluster[_groups.Leader].Replica(_groups.Info.Group).Log.LastIndex);
    }

    [Fact]
    public void Session_ThatHasEnded_GivesItsPartitionsToOthers()
    {
        var first = _groups.Beat("a");
        var second = _groups.Beat("b");
        for (var i = 0; i < 8; i++)
        {
            _groups.Cluster.Tick(10);
            second = _groups.Beat("b", second.MemberEpoch);
        }

        Assert.Equal(2, _groups.Describe().Members.Count);
        var held = _groups.Look(HandGroups.Heartbeat("b", second.MemberEpoch, waitMs: 3_000)).Held!;
        _groups.Cluster.TickUntil(() => held.Ended.IsCompleted, ticksMax: 40);
        Assert.Equal(4, _groups.Beat("b").Assignment.Count);
        var gone = _groups.Refuse(new HeartbeatWork(_groups.Info, HandGroups.Heartbeat("a", first.MemberEpoch, "0 1 2 3")));
        Assert.Equal(ErrorCode.UnknownMember, gone.Code);
    }

    [Fact]
    public void Session_WhileTheBrokerStandsStill_DoesNotEnd()
    {
        var answer = _groups.Beat("a");
        _groups.Cluster.Time.Advance(TimeSpan.FromHours(1));

        // What has come meanwhile is read a moment after the clock has gone off.
        _groups.Cluster.Tick();
        _groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        _groups.Cluster.Tick(50);
        Assert.Single(_groups.Describe().Members);
    }

    [Fact]
    public void Leader_ThatIsCutOff_EndsItsWaitsAndTheNextOneKnowsAllAndGivesWholeSessions()
    {
        var answer = _groups.Beat("a");
        Assert.Equal(ErrorCode.None, _groups.Commit("a", 1, answer.Assignment[1].Epoch, 7));
        _groups.Cluster.Tick(80);
        answer = _groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        _groups.Cluster.Tick(60);
        var held = _groups.Look(HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000)).Held!;
        var old = _groups.Leader;
        _groups.Cluster.Cut(old);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        _groups.Cluster.TickUntil(() => held.Ended.IsCompleted);

        // Nine seconds after it came to lead: the member was last heard by the other long before.
        _groups.Cluster.Tick(90);
        var described = _groups.Describe();
        Assert.Equal("a", Assert.Single(described.Members).MemberId);
        Assert.Equal(7, Assert.Single(described.Offsets).Offset);
        Assert.Equal(answer.MemberEpoch, _groups.Beat("a", answer.MemberEpoch, "0 1 2 3").MemberEpoch);

        // Leadership may go back to where it was. Whoever does not have it says who does.
        _groups.Cluster.Heal(old);
        _groups.Cluster.Tick(50);
        var leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        _groups.Leader = Enumerable.Range(1, 3).First(id => id != leader);
        var refusal = _groups.Refuse(new HeartbeatWork(_groups.Info, HandGroups.Heartbeat("a", answer.MemberEpoch)));
        Assert.Equal((ErrorCode.NotLeader, leader), (refusal.Code, refusal.Leader.Replica.Value));
    }

    [Fact]
    public void Restart_AndAFollowerFarBehind_ComeToTheSameState()
    {
        var answer = _groups.Beat("a");
        var behind = Enumerable.Range(1, 3).First(id => id != _groups.Leader);
        _groups.Cluster.Cut(behind);
        for (var offset = 0; offset < 200; offset++)
        {
            Assert.Equal(ErrorCode.None, _groups.Commit("a", 0, answer.Assignment[0].Epoch, offset));
            _groups.Cluster.Tick();
            answer = _groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        }

        // What the follower lacks is not in the log any more.
        var log = _groups.Cluster[_groups.Leader].Replica(_groups.Info.Group).Log;
        Assert.True(log.FirstIndex > _groups.Cluster[behind].Replica(_groups.Info.Group).Applied.Next);
        _groups.Cluster.Heal(behind);
        var expected = _groups.Machine.Capture().ToArray();
        _groups.Cluster.TickUntil(() => _groups.MachineOf(behind).Capture().Span.SequenceEqual(expected));

        foreach (var id in new[] { 1, 2, 3 })
        {
            _groups.Cluster.Restart(id);
            _groups.Open(id);
        }

        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        Assert.Equal(199, Assert.Single(_groups.Describe().Offsets).Offset);
        Assert.Equal(answer.MemberEpoch, _groups.Beat("a", answer.MemberEpoch, "0 1 2 3").MemberEpoch);
    }

    [Fact]
    public void Metadata_WithNewTopicsAndPartitions_IsPlannedByItself()
    {
        var answer = _groups.Beat("a");
        var held = _groups.Look(HandGroups.Heartbeat("a", answer.MemberEpoch, "0 1 2 3", waitMs: 3_000)).Held!;
        _groups.Topics.Set("other", 3);
        _groups.TellMetadata();
        Assert.False(held.Ended.IsCompleted);
        _groups.Topics.Set("t", 6);
        _groups.TellMetadata();
        Assert.True(held.Ended.IsCompleted);
        Assert.Equal(6, _groups.Beat("a").Assignment.Count);
    }

    [Fact]
    public void Leader_WhoseMetadataIsOlder_ChangesNothingUntilItHasCaughtUp()
    {
        var answer = _groups.Beat("a");
        var old = new TestTopics();
        foreach (var id in new[] { 1, 2, 3 }.Where(id => id != _groups.Leader))
        {
            _groups.KnowsOnly(id, old);
        }

        _groups.Cluster.Cut(_groups.Leader);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        _groups.Cluster.Tick(30);
        answer = _groups.Beat("a", answer.MemberEpoch, "0 1 2 3");
        Assert.Equal(4, answer.Assignment.Count);

        // A deletion that it does not know yet.
        _groups.Topics.Delete("t");
        _groups.KnowsOnly(_groups.Leader, null);
        _groups.TellMetadata();
        Assert.Empty(_groups.Beat("a", answer.MemberEpoch).Assignment);
    }

    [Fact]
    public void Group_ThatNobodyUses_IsForgottenInTheEnd()
    {
        _groups.Options.OffsetsRetention = TimeSpan.FromMinutes(2);
        Assert.Equal(ErrorCode.None, _groups.Commit("", 1, 0, 7));
        _groups.Cluster.Tick(1_000);
        Assert.Single(_groups.Machine.Groups);
        _groups.Cluster.TickUntil(() => _groups.Machine.Groups.Count == 0);
        Assert.Equal(ErrorCode.UnknownGroup, _groups.Refuse(new DescribeGroupWork(_groups.Info, "g") { DeadlineMilliseconds = long.MaxValue }).Code);
    }

    [Fact]
    public void Group_WithoutAMajorityOfClocks_IsKeptUntilThereIsOne()
    {
        _groups.Options.OffsetsRetention = TimeSpan.FromMinutes(2);
        var leader = _groups.Cluster[_groups.Leader];
        leader.Estimate(ClockEstimate.None);
        var describe = new DescribeGroupWork(_groups.Info, "g") { DeadlineMilliseconds = long.MaxValue };
        Assert.Equal(ErrorCode.LeaderNotAvailable, _groups.Refuse(describe).Code);

        leader.Estimate(new(ClockTrust.Agreed, 0, 0));
        Assert.Equal(ErrorCode.None, _groups.Commit("", 1, 0, 7));
        _groups.Cluster.Time.Advance(TimeSpan.FromHours(1));
        _groups.Cluster.Tick(50);
        Assert.Single(_groups.Machine.Groups);

        leader.Estimate(new(ClockTrust.Agreed, 0, 0) { ConfirmedUntil = long.MaxValue });
        _groups.Cluster.Tick(50);
        Assert.Empty(_groups.Machine.Groups);
    }

    [Fact]
    public void Command_ThatIsTooLongForTheLog_IsRefused()
    {
        var topics = Enumerable.Range(0, 1_000).Select(static i => $"{i}-{new string('x', 100)}");
        var heartbeat = HandGroups.Heartbeat("a", 0);
        var refusal = _groups.Refuse(new HeartbeatWork(
            _groups.Info, heartbeat with { Member = heartbeat.Member with { Subscription = Subscription.Of(topics, "") } })
        {
            DeadlineMilliseconds = long.MaxValue,
        });
        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        Assert.Equal(4, _groups.Beat("a").Assignment.Count);
    }

    [Fact]
    public void Figures_AreThoseOfTheLeader()
    {
        _groups.Beat("a");
        Assert.Equal(new CoordinatorFigures(1, 1), _groups.FiguresOf(_groups.Leader));
        Assert.Equal(default, _groups.FiguresOf(Enumerable.Range(1, 3).First(id => id != _groups.Leader)));
    }
}
