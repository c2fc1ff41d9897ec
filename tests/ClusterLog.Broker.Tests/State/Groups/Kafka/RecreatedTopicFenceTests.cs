using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

public sealed class RecreatedTopicFenceTests : IDisposable
{
    private readonly HandGroups _groups = new();

    private ConsumerGroup Group => _groups.Machine.Find("g")!;

    public void Dispose() => _groups.Dispose();

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Commit_AfterTheTopicWasRecreated_IsRefusedUntilTheMemberRejoins(bool isClassic, bool seesDeletion)
    {
        var stale = Join(isClassic);
        if (seesDeletion)
        {
            _groups.Topics.Delete("t");
            _groups.TellMetadata();
            Assert.Single(Group.Members);
        }

        // The commit arrives before the coordinator is told of the new topic.
        _groups.Topics.Set("t", 4, isNew: true);
        Assert.Equal(ErrorCode.UnknownMember, Assert.Throws<BrokerException>(() => Commit(stale)).Code);
        _groups.TellMetadata();
        _groups.Cluster.Tick();
        Assert.Empty(Group.Members);

        var rejoined = Join(isClassic);
        Assert.Throws<BrokerException>(() => Commit(stale));
        Assert.Equal(0, Group.OffsetCount);
        Commit(rejoined);
        Assert.Equal(1, Group.OffsetCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Commit_AfterAFirstCreationAResizeAndAnotherTopicsRecreation_IsStored(bool isClassic)
    {
        _groups.Topics.Delete("t");
        _groups.Topics.Set("other", 1);
        _groups.TellMetadata();
        Join(isClassic);
        _groups.Topics.Set("t", 4);
        _groups.TellMetadata();
        _groups.Topics.Set("t", 8);
        _groups.Topics.Set("other", 1, isNew: true);
        _groups.TellMetadata();
        _groups.Cluster.Tick();

        Commit(CurrentClaim());
        Assert.Equal(1, Group.OffsetCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Member_WhoseTopicIsRecreatedDuringAFailover_IsRemoved(bool isClassic)
    {
        Commit(Join(isClassic));
        _groups.Cluster.Cut(_groups.Leader);
        _groups.Topics.Set("t", 4, isNew: true);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        _groups.Cluster.Tick();
        Assert.Equal((0, 0), (Group.Members.Count, Group.OffsetCount));
    }

    private MemberClaim Join(bool isClassic)
    {
        var member = isClassic ? KafkaCommandsTests.Classic("a") : KafkaCommandsTests.Consumer("a");
        Apply(new KafkaJoinCommand("g", member, IsNew: true, 1, _groups.Machine.Limits));
        if (isClassic)
        {
            _groups.Cluster.TickUntil(() => Group.Classic!.Phase == ClassicPhase.Syncing);
            Apply(new SyncCommand("g", CurrentClaim(), long.MaxValue, [("a", new([0], [new("t", [0])]))]));
        }

        return CurrentClaim();
    }

    private MemberClaim CurrentClaim() =>
        new("a", "", Group.Classic?.Generation ?? ConsumerMember.Narrow(Group.Members["a"].Epoch));

    private void Commit(MemberClaim claim)
    {
        var createdAt = (long)_groups.Topics.Snapshot.Topics["t"].CreatedAt.Value;
        Apply(new KafkaCommitCommand("g", claim, 1, _groups.Machine.Limits, [new("t", createdAt, 0, 0, 5, "")]));
    }

    private void Apply(GroupCommand command) => _groups.Ask(
        new KafkaGroupWork<GroupResult>(_groups.Info, (work, _) => work.Propose(command, static result => result))
        {
            DeadlineMilliseconds = long.MaxValue,
        });
}
