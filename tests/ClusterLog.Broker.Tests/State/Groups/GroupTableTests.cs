using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>What the entries of a coordinator's log amount to, one after the other.</summary>
public sealed class GroupTableTests
{
    private readonly GroupScript _script = new();

    public GroupTableTests() => _script.Topics.Set("t", 4);

    [Fact]
    public void Plan_ForANewMember_GrantsOnlyWhatTheOldOneHasReleased()
    {
        _script.Join("a");
        _script.Plan();
        Assert.Equal("t/0 t/1 t/2 t/3", _script.Assigned("a"));
        var (seen, grant) = (_script.AnswerOf("a").MemberEpoch, _script.Grant("a", 3).Epoch);

        _script.Join("b");
        _script.Plan();
        Assert.Equal(("t/0 t/1", ""), (_script.Assigned("a"), _script.Assigned("b")));
        Assert.True(_script.AnswerOf("a").MemberEpoch > seen);
        Assert.Equal(GroupState.Rebalancing, _script.Group.State);

        // It has heard of it, and is not ready yet; then with one of them.
        _script.Beat("a", _script.Index, "t/0 t/1 t/2 t/3");
        Assert.Equal("", _script.Assigned("b"));
        _script.Beat("a", _script.Index, "t/0 t/1 t/2");
        Assert.Equal("t/3", _script.Assigned("b"));
        _script.Obey("a");
        Assert.Equal("t/2 t/3", _script.Assigned("b"));
        Assert.True(_script.Grant("b", 3).Epoch > grant);
        Assert.Equal(GroupState.Stable, _script.Group.State);
    }

    [Fact]
    public void Release_ByAHeartbeatFromBefore_ReleasesNothing()
    {
        _script.Join("a");
        var joined = _script.AnswerOf("a").MemberEpoch;
        _script.Plan();
        var granted = _script.AnswerOf("a").MemberEpoch;
        _script.Join("b");
        _script.Plan();

        // Sent before it had anything, and before it heard that it is to let go.
        _script.Beat("a", joined, "");
        _script.Beat("a", granted, "t/0");
        Assert.Equal("", _script.Assigned("b"));
        Assert.Equal(4, _script.Group.Members["a"].Held.Count);
    }

    [Fact]
    public void Release_OfAnEarlierGrant_ChangesNothing()
    {
        _script.Join("a");
        _script.Plan();
        _script.Join("b");
        _script.Plan();
        var earlier = new ReleaseCommand("g", [("t", 3, _script.Group.FindPartition("t", 3)!.GrantedAt)]);
        _script.Obey("a");
        _script.Leave("b");
        _script.Plan();
        _script.Join("c");
        _script.Plan();
        Assert.Equal("t/0 t/1", _script.Assigned("a"));
        _script.Apply(earlier);
        Assert.Equal("", _script.Assigned("c"));
    }

    [Fact]
    public void Plan_ThatGivesARevokedPartitionBack_HasItReleasedAndGrantedAnew()
    {
        _script.Join("a");
        _script.Plan();
        var grant = _script.Grant("a", 3).Epoch;
        _script.Join("b");
        _script.Plan();
        _script.Leave("b");
        _script.Plan();

        // Whoever was told to let go may have done so already.
        Assert.Equal("t/0 t/1", _script.Assigned("a"));
        _script.Obey("a");
        Assert.Equal("t/0 t/1 t/2 t/3", _script.Assigned("a"));
        Assert.True(_script.Grant("a", 3).Epoch > grant);
        Assert.Equal(grant, _script.Grant("a", 0).Epoch);
    }

    [Fact]
    public void Join_Again_ChangesNothing()
    {
        _script.Join("a");
        _script.Plan();
        var before = GroupTableCodec.Encode(_script.Table);
        Assert.Equal(ErrorCode.None, _script.Join("a").Error);
        Assert.True(before.Span.SequenceEqual(GroupTableCodec.Encode(_script.Table).Span));
    }

    [Fact]
    public void Join_ThatComesAfterItsMemberHasLeft_IsRefused()
    {
        _script.Join("a");
        _script.Join("b");
        _script.Leave("a");
        Assert.Equal(ErrorCode.UnknownMember, _script.Join("a").Error);

        // Also where the end has overtaken the beginning.
        _script.Leave("c");
        Assert.Equal(ErrorCode.UnknownMember, _script.Join("c").Error);
        Assert.Equal("b", Assert.Single(_script.Group.Members.Keys));
    }

    [Fact]
    public void Leave_FreesAtOnceWhatTheMemberHad()
    {
        _script.Join("a");
        _script.Join("b");
        _script.Plan();
        var kept = _script.Grant("b", 1);
        _script.Leave("a", "nobody");
        _script.Plan();
        Assert.Equal("t/0 t/1 t/2 t/3", _script.Assigned("b"));
        Assert.Equal(kept, _script.Grant("b", 1));
        Assert.Equal(ErrorCode.UnknownMember, _script.Commit("a", 0, 5, epoch: 1));
    }

    [Fact]
    public void Join_OfAStaticMembersNextLife_TakesOverAtOnceAndFencesTheEarlierOne()
    {
        _script.Join("a1", instance: "a");
        _script.Join("b");
        _script.Plan();
        var (had, other) = (_script.Assigned("a1"), _script.AnswerOf("b"));
        var grant = _script.Grant("a1", 0);
        Assert.Equal(ErrorCode.None, _script.Commit("a1", 0, 7));

        _script.Join("a2", instance: "a");
        Assert.Equal(had, _script.Assigned("a2"));
        Assert.True(_script.Grant("a2", 0).Epoch > grant.Epoch);
        Assert.Equal(7, _script.Grant("a2", 0).CommittedOffset);
        Assert.Equal(other, _script.AnswerOf("b"), static (left, right) => left!.MemberEpoch == right!.MemberEpoch);
        Assert.Null(_script.MakePlan());
        Assert.Equal(ErrorCode.UnknownMember, _script.Commit("a1", 0, 8, grant.Epoch));
        Assert.Equal(ErrorCode.InstanceReplaced, _script.Join("a1", instance: "a").Error);
        Assert.Equal(ErrorCode.InstanceReplaced, GroupTable.Gone(_script.Group, "a1", "a").Error);
    }

    [Fact]
    public void Plan_MadeBeforeAStaticMembersNextLife_IsMeantForThatToo()
    {
        _script.Join("a1", instance: "a");
        _script.Plan();
        _script.Join("b");
        var plan = _script.MakePlan()!;
        _script.Join("a2", instance: "a");
        _script.Apply(plan);
        Assert.Equal("t/0 t/1", _script.Assigned("a2"));
        Assert.Null(_script.MakePlan());
    }

    [Fact]
    public void Join_OfAnotherLifeWithAnotherSubscription_KeepsWhatItStillWants()
    {
        _script.Topics.Set("u", 2);
        _script.Join("a1", "t u", instance: "a");
        _script.Plan();
        _script.Join("a2", "u", instance: "a");
        Assert.NotNull(_script.MakePlan());
        _script.Plan();
        _script.Obey("a2");
        Assert.Equal("u/0 u/1", _script.Assigned("a2"));
    }

    [Fact]
    public void Plan_MadeBeforeAChangeOfSubscription_GivesNothingThatIsNotWantedAnyMore()
    {
        _script.Topics.Set("u", 2);
        _script.Join("a", "t u");
        var plan = _script.MakePlan()!;
        _script.Join("a", "u");
        _script.Apply(plan);
        Assert.Equal("u/0 u/1", _script.Assigned("a"));
        Assert.NotNull(_script.MakePlan());
    }

    [Fact]
    public void Commit_KeepsOnlyWhatIsUnderThePresentGrant()
    {
        _script.Join("a");
        _script.Plan();
        Assert.Equal(ErrorCode.None, _script.Commit("a", 3, 10, note: "ten"));
        var epoch = _script.Grant("a", 3).Epoch;
        _script.Join("b");
        _script.Plan();

        // What it is to let go of it may finish.
        Assert.Equal(ErrorCode.None, _script.Commit("a", 3, 11, epoch));
        _script.Obey("a");
        Assert.Equal(11, _script.Grant("b", 3).CommittedOffset);
        Assert.Equal(ErrorCode.StaleEpoch, _script.Commit("a", 3, 12, epoch));
        Assert.Equal(ErrorCode.StaleEpoch, _script.Commit("b", 3, 12, epoch));
        Assert.Equal(ErrorCode.None, _script.Commit("b", 3, 12));
        Assert.Equal(ErrorCode.UnknownMember, _script.Commit("c", 3, 12, epoch));
        Assert.Equal(ErrorCode.GroupNotEmpty, _script.Commit("", 3, 12));
        Assert.Equal(1, _script.Group.OffsetCount);
    }

    [Fact]
    public void Commit_FromOutside_MakesTheGroupAndIsWhereMembersBegin()
    {
        Assert.Equal(ErrorCode.None, _script.Commit("", 2, 5));
        Assert.Equal(GroupState.Empty, _script.Group.State);
        _script.Join("a");
        _script.Plan();
        Assert.Equal((-1, 5), (_script.Grant("a", 0).CommittedOffset, _script.Grant("a", 2).CommittedOffset));
    }

    [Fact]
    public void Plan_AfterATopicWasDeletedAndMadeAgain_DropsItsOffsets()
    {
        _script.Join("a");
        _script.Plan();
        _script.Commit("a", 0, 5);
        var (epoch, grant) = (_script.AnswerOf("a").MemberEpoch, _script.Grant("a", 0).Epoch);
        _script.Topics.Delete("t");
        var deleted = _script.MakePlan()!;
        _script.Plan();
        Assert.Equal("", _script.Assigned("a"));
        Assert.True(_script.AnswerOf("a").MemberEpoch > epoch);

        _script.Topics.Set("t", 2);
        _script.Plan();
        Assert.Equal("t/0 t/1", _script.Assigned("a"));
        Assert.Equal(-1, _script.Grant("a", 0).CommittedOffset);
        Assert.True(_script.Grant("a", 0).Epoch > grant);

        // A leader that has not heard of that yet proposes nothing, and what it had proposed before is of no effect.
        _script.Apply(deleted);
        Assert.Equal("t/0 t/1", _script.Assigned("a"));
    }

    [Fact]
    public void Plan_AfterATopicWasMadeAnewAtOnce_DropsItsOffsetsToo()
    {
        _script.Commit("", 0, 5);
        _script.Join("a");
        _script.Plan();
        _script.Topics.Set("t", 4, isNew: true);
        _script.Plan();
        Assert.Equal(-1, _script.Grant("a", 0).CommittedOffset);
        Assert.Equal(0, _script.Group.OffsetCount);
    }

    [Fact]
    public void Plan_OfAGroupWithoutMembers_DropsTheOffsetsOfDeletedTopicsOnly()
    {
        _script.Topics.Set("u", 1);
        _script.Commit("", 0, 5);
        Assert.Null(_script.MakePlan());
        _script.Topics.Delete("t");
        _script.Plan();
        Assert.Empty(_script.Group.Topics);
    }

    [Fact]
    public void Make_WithMetadataThatDoesNotKnowATopicYet_DoesNotTakeItForDeleted()
    {
        var old = _script.Topics.Snapshot;
        _script.Topics.Set("u", 2);
        _script.Join("a", "t u");
        _script.Plan();
        Assert.True(_script.Group.IsAheadOf(old));
        Assert.Empty(GroupPlan.Make(_script.Group, old, new PlanRoom(100, 1_000), out _)!.Deleted);
    }

    [Fact]
    public void Plan_OfNewTopicsAndPartitions_TakesThemIn()
    {
        _script.Join("a", "t later", pattern: "log*");
        _script.Plan();
        _script.Topics.Set("later", 1);
        _script.Topics.Set("log-1", 1);
        _script.Topics.Set("other", 1);
        _script.Topics.Set("t", 5);
        _script.Plan();
        Assert.Equal("later/0 log-1/0 t/0 t/1 t/2 t/3 t/4", _script.Assigned("a"));
    }

    [Fact]
    public void Make_WithoutRoomForAllTopics_LeavesNewOnesOut()
    {
        _script.Join("a", pattern: "*");
        _script.Plan();
        _script.Topics.Set("a", 3);
        Assert.Null(GroupPlan.Make(_script.Group, _script.Topics.Snapshot, new PlanRoom(6, 1_000), out var leftOut));
        Assert.Equal(1, leftOut);
        Assert.Null(GroupPlan.Make(_script.Group, _script.Topics.Snapshot, new PlanRoom(7, 60), out leftOut));
        Assert.Equal(1, leftOut);
        Assert.NotNull(GroupPlan.Make(_script.Group, _script.Topics.Snapshot, new PlanRoom(7, 1_000), out _));
    }

    [Fact]
    public void Delete_WithMembers_IsRefused()
    {
        Assert.Equal(ErrorCode.UnknownGroup, _script.Apply(new DeleteCommand("g")).Error);
        _script.Join("a");
        _script.Plan();
        var epoch = _script.Grant("a", 0).Epoch;
        Assert.Equal(ErrorCode.GroupNotEmpty, _script.Apply(new DeleteCommand("g")).Error);
        _script.Leave("a");
        Assert.Equal(ErrorCode.None, _script.Apply(new DeleteCommand("g")).Error);
        Assert.Empty(_script.Table.Groups);
        Assert.Equal(0, _script.Table.SizeBytes);

        // What has seen the epochs of the group before still tells old from new.
        _script.Join("b");
        _script.Plan();
        Assert.True(_script.Grant("b", 0).Epoch > epoch);
    }

    [Fact]
    public void Forget_OfAGroupThatWasUsedSince_ChangesNothing()
    {
        _script.Commit("", 0, 5);
        var seen = _script.Group.UsedAt;
        _script.Now += 10;
        _script.Commit("", 0, 6);
        Assert.False(_script.Apply(new ForgetCommand("g", seen)).HasChanged);
        _script.Join("a");
        Assert.False(_script.Apply(new ForgetCommand("g", _script.Group.UsedAt)).HasChanged);
        _script.Leave("a");
        Assert.True(_script.Apply(new ForgetCommand("g", _script.Group.UsedAt)).HasChanged);
    }

    [Fact]
    public void Limits_AreKept()
    {
        _script.Limits = new GroupLimits(1, 2, 2, 1 << 20);
        Assert.Equal(ErrorCode.None, _script.Join("a").Error);
        Assert.Equal(ErrorCode.None, _script.Join("b", instance: "b").Error);
        Assert.Equal(ErrorCode.TooManyGroups, _script.Join("c").Error);
        Assert.Equal(ErrorCode.None, _script.Join("b2", instance: "b").Error);
        var outside = new CommittedOffset("t", 2, 0, 0, 1, "");
        Assert.Equal(ErrorCode.TooManyGroups, _script.Apply(new CommitCommand("other", "", 1, _script.Limits, [outside])).Error);
        _script.Leave("a", "b2");
        Assert.Equal(ErrorCode.None, _script.Commit("", 0, 1));
        Assert.Equal(ErrorCode.None, _script.Commit("", 1, 1));
        Assert.Equal(ErrorCode.TooManyGroups, _script.Commit("", 2, 1));
        Assert.Equal(ErrorCode.None, _script.Commit("", 1, 2));
        _script.Limits = _script.Limits with { BytesMax = _script.Table.SizeBytes };
        Assert.Equal(ErrorCode.TooManyGroups, _script.Commit("", 1, 3, note: "long"));
        Assert.Equal(ErrorCode.TooManyGroups, _script.Join("d").Error);
        Assert.Equal(ErrorCode.None, _script.Commit("", 1, 3));
    }
}
