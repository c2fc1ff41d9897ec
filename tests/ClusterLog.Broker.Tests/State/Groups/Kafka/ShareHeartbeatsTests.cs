using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Groups.Kafka;

public sealed class ShareHeartbeatsTests : IDisposable
{
    private readonly HandGroups _groups = new();

    public void Dispose() => _groups.Dispose();

    [Fact]
    public void Heartbeat_OfAStableGroup_WritesNothing_AlsoAfterAFailover()
    {
        var joined = Beat(epoch: 0, "t");
        _groups.Cluster.Cut(_groups.Leader);
        _groups.Leader = _groups.Cluster.AwaitLeader(_groups.Info.Group).Id;
        var lastIndex = _groups.Machine.Replica.Log.LastIndex;

        _groups.Topics.Set("t", 8, isNew: true);
        _groups.Machine.OnMetadata();
        _groups.Cluster.Tick();

        Assert.Equal(joined, Beat(joined.Epoch));
        Assert.Equal(joined, Beat(joined.Epoch, "t"));
        Assert.Equal(lastIndex, _groups.Machine.Replica.Log.LastIndex);
        Assert.Equal(GroupState.Stable, _groups.Machine.Find("g")!.State);
    }

    [Fact]
    public void SilentMember_IsRemoved_AndTheGroupKeepsItsType()
    {
        var joined = Beat(epoch: 0, "t");

        _groups.Cluster.TickUntil(() => _groups.Machine.Find("g")!.Members.Count == 0);

        Assert.Equal(ErrorCode.UnknownMember, Assert.Throws<BrokerException>(() => Beat(joined.Epoch)).Code);
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<BrokerException>(() => _groups.Beat("native")).Code);
        Assert.True(GroupTableCodec.Decode(_groups.Machine.Capture()).Groups["g"].IsShare);
        Assert.True(Beat(epoch: 0, "t").Epoch > joined.Epoch);
    }

    private ShareMembership Beat(int epoch, params string[] topics)
    {
        var info = new MemberInfo("a", "", "c", "h", "", 1_000, Subscription.Of(topics, ""))
        {
            Kafka = new ShareMember((long)_groups.Topics.Snapshot.Version.Value),
        };
        return _groups.Ask(new KafkaGroupWork<ShareMembership>(
            _groups.Info, (work, machine) => machine.Shares.Take(work, "g", info, epoch, topics.Length > 0))
        {
            DeadlineMilliseconds = long.MaxValue,
        });
    }
}
