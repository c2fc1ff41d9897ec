using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.Tests.State.Groups.Kafka;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>How long a new leader waits for the members of the old one. Kafka members have sessions of 3 s.</summary>
public sealed class InheritedSessionTests : IDisposable
{
    private const int TicksPerSecond = 10;

    private readonly HandGroups _groups = new();

    private int MemberCount => _groups.Machine.Find("g")!.Members.Count;

    public void Dispose() => _groups.Dispose();

    [Theory]
    [InlineData(true, 43)]
    [InlineData(false, 45)]
    public void KafkaMember_ThatWaitsForTheFrozenBroker_HasTimeToFindTheNewLeader(bool isClassic, int waitSeconds)
    {
        JoinKafka(isClassic);
        FailOver();

        _groups.Cluster.Tick((waitSeconds + 1) * TicksPerSecond);
        Assert.Equal(1, MemberCount);
        _groups.Cluster.Tick(3 * TicksPerSecond);
        Assert.Equal(0, MemberCount);
    }

    [Fact]
    public void ClassicMember_ThatARebalanceWaitsFor_HasOnlyItsSession()
    {
        JoinKafka(isClassic: true);
        FailOver();
        _groups.Cluster.Tick(10 * TicksPerSecond);

        var join = Ask<Task<ClassicView>>((work, machine) =>
            machine.Classic.Join(work, "g", KafkaCommandsTests.Classic("b"), isNew: true));
        _groups.Cluster.Tick(TicksPerSecond);

        Assert.True(join.IsCompleted);
        Assert.Equal(["b"], _groups.Machine.Find("g")!.Members.Keys);
    }

    [Fact]
    public void KafkaMember_ThatWasHeard_HasItsOwnSessionAgain()
    {
        JoinKafka(isClassic: false);
        FailOver();
        _groups.Cluster.Tick(10 * TicksPerSecond);

        JoinKafka(isClassic: false);
        _groups.Cluster.Tick(2 * TicksPerSecond);
        Assert.Equal(1, MemberCount);
        _groups.Cluster.Tick(2 * TicksPerSecond);
        Assert.Equal(0, MemberCount);
    }

    [Fact]
    public void NativeMember_ThatTheDeposedLeaderRenewed_IsNotRemovedWhileItMayConsume()
    {
        var epoch = _groups.Beat("a").MemberEpoch;
        var deposed = _groups.Machine.Replica;
        _groups.Cluster.Cut(_groups.Leader);
        while (deposed.Leads)
        {
            _groups.Beat("a", epoch, "0 1 2 3");
            _groups.Cluster.Tick();
        }

        var renewedAt = _groups.Cluster.Time.GetTimestamp();
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        _groups.Cluster.TickUntil(() => MemberCount == 0);

        Assert.InRange(_groups.Cluster.Time.GetElapsedTime(renewedAt).TotalSeconds, 10, 15);
    }

    private void JoinKafka(bool isClassic)
    {
        if (isClassic)
        {
            var join = Ask<Task<ClassicView>>((work, machine) =>
                machine.Classic.Join(work, "g", KafkaCommandsTests.Classic("a"), isNew: true));
            _groups.Cluster.TickUntil(() => join.IsCompleted);
            _ = Ask<Task<ClassicView>>((work, machine) =>
                machine.Classic.Sync(work, "g", new("a", "", 1), [("a", new([0], [new("t", [0])]))]));
            return;
        }

        var member = KafkaCommandsTests.Consumer("a");
        Ask<HeartbeatAnswer>((work, machine) =>
            machine.Consumers.Take(work, "g", member, epoch: 0, owned: null, mayWait: false));
    }

    private void FailOver()
    {
        _groups.Cluster.Cut(_groups.Leader);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
    }

    private T Ask<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
        where T : class =>
        _groups.Ask(new KafkaGroupWork<T>(_groups.Info, serve) { DeadlineMilliseconds = long.MaxValue });
}
