using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

public sealed class GroupPauseTests
{
    private readonly GroupScript _script = new();

    public GroupPauseTests()
    {
        _script.Topics.Set("t", 2);
        _script.Join("a", instance: "static");
        _script.Plan();
    }

    [Fact]
    public void Pause_WithAMember_AllowsItsCommitsAndThenAReset()
    {
        var grant = _script.Grant("a", 0).Epoch;

        Pause(true);

        Assert.Equal(("", GroupState.Rebalancing), (_script.Assigned("a"), _script.Group.State));
        Assert.Equal(ErrorCode.GroupNotEmpty, _script.Commit("", 1, 3));
        Assert.Equal(ErrorCode.None, _script.Commit("a", 0, 7, grant));
        _script.Obey("a");
        Assert.Equal(ErrorCode.None, _script.Commit("", 1, 3));
        Pause(false);
        Assert.Equal([7L, 3L], _script.AnswerOf("a").Assignment.Select(static one => one.CommittedOffset));
        Assert.Equal(ErrorCode.GroupNotEmpty, _script.Commit("", 1, 4));
    }

    [Fact]
    public void Pause_WhileMembersAndPartitionsChange_GrantsNothingUntilResumed()
    {
        Pause(true);

        _script.Join("successor", instance: "static");
        _script.Join("b");
        _script.Topics.Set("t", 4);
        _script.Plan();

        Assert.All(_script.Group.Members.Values, static member => Assert.Empty(member.Held));
        Pause(false);
        Assert.All(_script.Group.Members.Values, static member => Assert.Equal(2, member.Held.Count));
    }

    [Fact]
    public void Forget_OfAPausedGroup_KeepsItUntilARetentionAfterTheResume()
    {
        _script.Commit("a", 0, 7);
        _script.Leave("a");
        Pause(true);
        var pausedAt = _script.Group.UsedAt;

        _script.Apply(new ForgetCommand("g", pausedAt));
        _script.Now += 1;
        Pause(false);
        _script.Apply(new ForgetCommand("g", pausedAt));

        Assert.Equal((1, _script.Now), (_script.Group.OffsetCount, _script.Group.UsedAt));
    }

    [Fact]
    public void Pause_WithStarts_StoresOnlyThoseWithoutAnOffset()
    {
        _script.Commit("a", 0, 7);
        var createdAt = _script.Group.Topics["t"].CreatedAt;

        Pause(true, new("t", createdAt, 0, 0, 0, ""), new("t", createdAt, 1, 0, 0, ""));

        Assert.Equal([7L, 0L], _script.Group.Topics["t"].Partitions.Select(static one => one.Offset));
    }

    [Fact]
    public void Reset_WhileATransactionHoldsThePartitionsOffset_IsRefusedUntilItEnds()
    {
        var (producer, createdAt) = (new ProducerEpoch(7, 0), _script.Group.Topics["t"].CreatedAt);
        var offset = new CommittedOffset("t", createdAt, 0, _script.Grant("a", 0).Epoch, 3, "");
        _script.Apply(new GroupParticipantCommand(producer, 1, IsCommitted: null));
        _script.Apply(new CommitCommand("g", "a", _script.Now, _script.Limits, [offset]) { Transaction = producer });
        Pause(true);
        _script.Obey("a");

        Assert.Equal(ErrorCode.GroupNotEmpty, _script.Commit("", 0, 0));
        Assert.Equal(ErrorCode.None, _script.Commit("", 1, 0));
        _script.Apply(new GroupParticipantCommand(producer, 1, IsCommitted: true));
        Assert.Equal(ErrorCode.None, _script.Commit("", 0, 0));
        Assert.Equal(0, _script.Group.Topics["t"].Partitions[0].Offset);
    }

    private void Pause(bool isPaused, params CommittedOffset[] starts) => Assert.Equal(
        ErrorCode.None, _script.Apply(new PauseCommand("g", isPaused, _script.Now, _script.Limits, [.. starts])).Error);
}
