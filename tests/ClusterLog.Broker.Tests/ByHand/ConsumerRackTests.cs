using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.State.Groups;

namespace ClusterLog.Broker.Tests.ByHand;

public sealed class ConsumerRackTests : IDisposable
{
    private readonly HandCluster _cluster = new() { TailBytesMax = 1 << 20 };
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);
    private readonly TestTopics _metadata = new();
    private readonly int _leader;
    private readonly int _follower;

    public ConsumerRackTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
            _metadata.AddBroker(id, $"rack-{id}");
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
        _follower = (_leader % 3) + 1;
        _cluster.Produce(_leader, _info, producer: 7, sequence: 0, "first");
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void ChooseFollower_ThatIsBehindTheConsumer_WaitsUntilItCatchesUp()
    {
        _cluster.Cut(_follower);
        _cluster.Produce(_leader, _info, producer: 7, sequence: 1, "second");
        _cluster.Heal(_follower);

        Assert.Equal(0, Choose(offset: 2));
        _cluster.TickUntil(() => Choose(offset: 2) == _follower);
    }

    [Fact]
    public void ChooseFollower_ThatTheConsumerCannotReach_KeepsTheLeader()
    {
        Assert.Equal(_follower, Choose(offset: 1));
        Assert.Equal(0, Choose(offset: 1, canReach: broker => broker != _follower));
    }

    [Fact]
    public void Follower_ThatIsCutOff_IsNotChosenAndDoesNotServe()
    {
        var replica = _cluster[_follower].Shard.Find(_info.Group)!;
        Assert.True(Rack().CanReadFrom(replica));

        _cluster.Cut(_follower);

        Assert.False(Rack().CanReadFrom(replica));
        Assert.Equal(0, Choose(offset: 1));
    }

    private ConsumerRack Rack(Func<int, bool>? canReach = null) => new($"rack-{_follower}", _metadata.Snapshot, canReach);

    private int Choose(long offset, Func<int, bool>? canReach = null) =>
        Rack(canReach).ChooseFollower(_cluster[_leader].Shard.Find(_info.Group)!, offset);
}
