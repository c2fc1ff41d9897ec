using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

public sealed class ConsumerHeartbeatsTests : IDisposable
{
    private readonly HandGroups _groups = new();
    private readonly Dictionary<string, int> _epochs = [];

    public void Dispose() => _groups.Dispose();

    [Fact]
    public void RevokedPartitions_MoveOnlyWhenReportedReleased_AndFenceTheEarlierEpoch()
    {
        var all = Beat("a");
        var first = _epochs["a"];
        Beat("b");
        var kept = Beat("a", owned: []);
        var moved = all.Except(kept).ToArray();
        Beat("a");
        Beat("a", all);
        Assert.Empty(Beat("b"));
        Commit("a", first, moved[0]);

        Beat("a", kept);
        Assert.Equal(moved, Beat("b"));
        Commit("a", first, kept[0]);
        Assert.Equal(ErrorCode.StaleEpoch, Assert.Throws<BrokerException>(() => Commit("a", first, moved[0])).Code);
        _epochs["a"]++;
        Assert.Equal(GroupError.FencedEpoch, Assert.Throws<BrokerException>(() => Beat("a")).Reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Partitions_RevokedBeforeTheMemberHeardOfThem_NeedNoReport(bool isResponseLost)
    {
        Beat("a");
        Assert.Empty(Beat("b"));
        _groups.Ask(new ChangeGroupWork(_groups.Info, static _ => new LeaveCommand("g", ["a"], false, 1)) { DeadlineMilliseconds = long.MaxValue });
        if (isResponseLost)
        {
            var known = _epochs["b"];
            Assert.Equal(4, Beat("b").Length);
            _epochs["b"] = known;
        }

        Assert.Empty(Beat("c"));
        Assert.Equal((2, 2), (Beat("b").Length, Beat("c").Length));
    }

    [Fact]
    public void Member_ThatKeepsRevokedPartitions_IsRemovedAndMayRejoin()
    {
        Beat("a");
        _groups.Cluster.TickUntil(() => Beat("a").Length == 2 & Beat("b").Length == 4);
        Assert.Equal(ErrorCode.UnknownMember, Assert.Throws<BrokerException>(() => Beat("a")).Code);
        _epochs.Remove("a");
        Beat("a");
        Assert.Equal(2, _groups.Describe().Members.Count);
    }

    [Theory]
    [InlineData(int.MaxValue - 1L)]
    [InlineData(int.MaxValue)]
    [InlineData(int.MaxValue + 1L)]
    public void Epochs_BeyondKafkasRange_Wrap(long epoch) => Assert.Equal(
        epoch, ConsumerMember.Widen(ConsumerMember.Narrow(epoch), new Member(epoch, KafkaCommandsTests.Consumer("a"), epoch + 2)));

    private int[] Beat(string id, int[]? owned = null)
    {
        var reported = owned?.Select(partition => (_groups.Topics.Snapshot.Topics["t"].Id, partition)).ToHashSet();
        var answer = Ask<HeartbeatAnswer>((work, machine) =>
            machine.Consumers.Take(work, "g", KafkaCommandsTests.Consumer(id), _epochs.GetValueOrDefault(id), reported, mayWait: false));
        if (answer.Response is not var (epoch, assignment))
        {
            return Beat(id, owned);
        }

        _epochs[id] = ConsumerMember.Narrow(epoch);
        return [.. assignment.Select(static one => one.Partition)];
    }

    private void Commit(string id, int epoch, int partition) => Assert.Equal(ErrorCode.None, Ask<GroupResult>((work, machine) => work.Propose(
        new KafkaCommitCommand("g", new(id, "", epoch), 1, machine.Limits, [new("t", 2, partition, 0, 1, "")]), static result => result)).Partitions[0]);

    private T Ask<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
        where T : class => _groups.Ask(new KafkaGroupWork<T>(_groups.Info, serve) { DeadlineMilliseconds = long.MaxValue });
}
