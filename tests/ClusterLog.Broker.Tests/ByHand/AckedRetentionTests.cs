using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Topics whose records go once all subscriptions are done with them.</summary>
public sealed class AckedRetentionTests : IDisposable
{
    private static readonly SubscriptionInfo Other = HandQueue.Subscription with { Name = "other", Id = new LogIndex(6) };

    private readonly HandCluster _cluster = new()
    {
        Raft = new RaftOptions { QuietGroups = false, UncommittedBytesMax = 1_000 },
    };

    private readonly PartitionInfo _info = HandQueue.Subscribed(
        HandCluster.Info(1, 2, 3) with { Config = new TopicConfig { Cleanup = CleanupPolicy.Delete | CleanupPolicy.Acked } });

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Records_ThatAreDone_GoAfterAWhile_OnEveryReplica()
    {
        Start(_info);
        Produce(100);
        var queue = new HandQueue(_cluster, _info);
        var lease = Assert.Single(queue.Receive(1, recordsMax: 60).Leases);
        _cluster.Tick(200);
        Assert.Equal(0, StartOffset(1));

        queue.Settle(1, HandQueue.Ack(lease));
        _cluster.Tick(30);
        Assert.Equal(0, StartOffset(1));
        _cluster.Tick(150);
        Assert.All([1, 2, 3], id => Assert.Equal(60, StartOffset(id)));

        queue.Settle(1, HandQueue.Ack(Assert.Single(queue.Receive(1, recordsMax: 100).Leases)));
        _cluster.Tick(200);
        Assert.All([1, 2, 3], id => Assert.Equal((100, 100), (StartOffset(id), _cluster[id].Replica(_info.Group).Log.FirstOffset)));

        // Nothing is left to wait for, and nothing more is written.
        var last = _cluster[1].Replica(_info.Group).Log.LastIndex;
        _cluster.Tick(1000);
        Assert.Equal((last, long.MaxValue), (_cluster[1].Replica(_info.Group).Log.LastIndex, _cluster[1].Replica(_info.Group).DueAt));
    }

    [Fact]
    public void Records_ThatOneSubscriptionNeeds_Stay()
    {
        var both = _info with { Subscriptions = [_info.Subscriptions[0], Other], SubscriptionsAt = Other.Id };
        Start(both);
        Produce(10);
        DoAll(both, 0);
        _cluster.Tick(200);
        Assert.Equal(0, StartOffset(1));

        // Its deletion leaves the others to decide.
        Follow(_info with { SubscriptionsAt = new LogIndex(7) });
        _cluster.Tick(200);
        Assert.Equal(10, StartOffset(1));
    }

    [Fact]
    public void Records_OfANewSubscription_StayThoughAllOthersAreDone()
    {
        Start(_info);
        Produce(10);
        DoAll(_info, 0);
        _cluster.Tick(30);
        Follow(_info with { Subscriptions = [_info.Subscriptions[0], Other], SubscriptionsAt = Other.Id });
        _cluster.Tick(200);
        Assert.Equal(0, StartOffset(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_ThatAreAboutToComeAgain_Stay(bool areRedriven)
    {
        Start(_info);
        Produce(10);
        DoAll(_info, 0);
        AwaitLastLook();
        CutFollowers();
        var queue = new HandQueue(_cluster, _info);
        Task answer = areRedriven
            ? queue.BeginSettle(1, new SettledItem(5, 1, 0, SettleVerb.Redeliver, 0, string.Empty))
            : queue.BeginSeek(1, 5);
        _cluster.Tick(3);
        HealFollowers();
        _cluster.TickUntil(() => answer.IsCompletedSuccessfully);
        _cluster.Tick(200);
        Assert.Equal((5, 5), (StartOffset(1), Assert.Single(queue.Receive(1, recordsMax: 1).Leases).First));
    }

    [Fact]
    public void Redeliver_OfARecordThatTheLeaderTakesForNew_SucceedsOnlyWithAMajority()
    {
        Start(_info);
        Produce(10);
        var queue = new HandQueue(_cluster, _info);
        Assert.Single(queue.Receive(1, recordsMax: 1).Leases);
        CutFollowers();

        // Under another leader the record may have died, and its letter is removed after a success.
        var answer = queue.BeginSettle(1, new SettledItem(5, 1, 0, SettleVerb.Redeliver, 0, string.Empty));
        _cluster.Settle();

        Assert.False(answer.IsCompleted);
        HealFollowers();
        _cluster.TickUntil(() => answer.IsCompletedSuccessfully);
        var next = Assert.Single(queue.Receive(1, recordsMax: 10).Leases);
        Assert.Equal((1, 9), (next.First, next.Count));
    }

    [Fact]
    public void Records_ThatAreAboutToComeAgain_Stay_ThoughMoreOfThatIsRefused()
    {
        Start(_info);
        Produce(10);
        DoAll(_info, 0);
        AwaitLastLook();
        CutFollowers();
        var queue = new HandQueue(_cluster, _info);
        var seek = queue.BeginSeek(1, 5);
        _cluster.Settle();

        // Too much for what may wait for a majority, where the new start of the partition would find room.
        var redrive = queue.BeginSettle(
            1, [.. Enumerable.Repeat(new SettledItem(9, 1, 0, SettleVerb.Redeliver, 0, string.Empty), 200)]);
        _cluster.Settle();
        Assert.Equal(ErrorCode.TooManyRequests, Assert.IsType<BrokerException>(redrive.Exception?.InnerException).Code);
        _cluster.Tick(3);
        HealFollowers();
        _cluster.TickUntil(() => seek.IsCompletedSuccessfully);
        _cluster.Tick(200);
        Assert.Equal((5, 5), (StartOffset(1), Assert.Single(queue.Receive(1, recordsMax: 1).Leases).First));
    }

    [Fact]
    public void Records_OfASubscriptionThatTheLeaderHasNotHeardOf_Stay()
    {
        Start(_info);
        Produce(10);

        // It is in the log all the same, by a worker who came from a broker that has.
        var other = new HandQueue(_cluster, _info with { Subscriptions = [Other], SubscriptionsAt = Other.Id });
        var lease = Assert.Single(other.Receive(1, recordsMax: 4).Leases);
        DoAll(_info, 0);
        _cluster.Tick(200);
        Assert.Equal(0, StartOffset(1));

        other.Settle(1, HandQueue.Ack(lease));
        _cluster.Tick(200);
        Assert.Equal(4, StartOffset(1));
    }

    [Fact]
    public void Records_WithoutAnySubscription_Stay()
    {
        Start(_info with { Subscriptions = [] });
        Produce(10);
        _cluster.Tick(200);
        Assert.Equal(0, StartOffset(1));
    }

    [Fact]
    public void RetentionTime_HoldsBesides()
    {
        Start(_info with { Config = _info.Config with { RetentionMs = 60_000 } });
        Produce(10);
        _cluster.Tick(700);
        Assert.Equal(10, StartOffset(1));
    }

    private void Start(PartitionInfo info)
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(info.Group).Id == 1);
    }

    private void Follow(PartitionInfo info)
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster[id].Partition(info).Follow(info);
        }
    }

    /// <summary>Records that are done are looked at twice before they go: the second time is about to come.</summary>
    private void AwaitLastLook()
    {
        var leader = _cluster[1].Replica(_info.Group);
        _cluster.Tick(60);
        _cluster.TickUntil(() => leader.DueAt - leader.NowMilliseconds <= 200);
        Assert.Equal(0, StartOffset(1));
    }

    private void CutFollowers()
    {
        _cluster.Cut(2);
        _cluster.Cut(3);
    }

    private void HealFollowers()
    {
        _cluster.Heal(2);
        _cluster.Heal(3);
    }

    private long StartOffset(int broker) => _cluster[broker].Partition(_info).StartOffset;

    private void Produce(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.Equal(ErrorCode.None, _cluster.Produce(1, _info, RawFrames.BatchAt(_cluster.Time.GetUtcNow(), -1, -1, $"{i}")).Code);
        }
    }

    private void DoAll(PartitionInfo info, int subscription)
    {
        var queue = new HandQueue(_cluster, info with { Subscriptions = [info.Subscriptions[subscription]] });
        Assert.Equal([ErrorCode.None], queue.Settle(1, HandQueue.Ack(Assert.Single(queue.Receive(1, recordsMax: 1_000).Leases))));
    }
}
