using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>With <c>cleanup=acked</c> a record that is not done keeps no others on disk.</summary>
public sealed class SurvivorTests : IDisposable
{
    private readonly HandSurvivors _topic = new();

    private HandCluster Cluster => _topic.Cluster;

    private HandQueue Queue => _topic.Queue;

    public void Dispose() => _topic.Dispose();

    [Fact]
    public void Segments_BehindSurvivors_Shrink_AndThoseComeAsTheyWere_AfterARestart()
    {
        _topic.Produce();
        var held = _topic.DoAllBut(Queue, 0, 25);
        _topic.AwaitKept(0, 25);
        Array.ForEach(HandSurvivors.All, AssertShrinks);

        _topic.RestartAll();
        Assert.Equal([0, 25], _topic.Kept);
        Assert.Equal([HandSurvivors.ValueAt(0), HandSurvivors.ValueAt(25)], Cluster.Fetch(_topic.Leader, _topic.Info, 0).Values);
        Queue.Settle(_topic.Leader, [.. held.Select(lease => HandQueue.Item(lease, SettleVerb.Fail))]);
        held = _topic.Receive(Queue);
        Assert.Equal([(0, 2, 1), (25, 2, 1)], held.Select(lease => (lease.First, lease.Deliveries, lease.Failures)));

        // Survivors cost nothing while they last, and leave nothing.
        Cluster.TickUntil(() => _topic.Partition.Replica.DueAt == long.MaxValue);
        Queue.Settle(_topic.Leader, [.. held.Select(HandQueue.Ack)]);
        Cluster.TickUntil(() => _topic.Partition.StartOffset == HandSurvivors.Records);
        Assert.True(_topic.Partition.Freed.IsEmpty);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replica_ThatGetsAThinnedLog_HasTheSameState_AndDeliversWhatWasDelayed(bool hasIds)
    {
        _topic.Follow(_topic.Info with { Config = _topic.Info.Config with { DeduplicationMs = 2_000 } });
        var dueAt = Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() + 30_000;
        _topic.Produce(offset => new DeliveryAttributes((byte)(offset % 2), offset == 35 ? dueAt : 0, "") { MessageId = hasIds ? $"{offset}" : "" });
        _topic.DoAllBut(Queue, 0);
        _topic.AwaitKept(0, 35);
        AssertShrinks(1);

        var added = new ReplicaId(4, 9);
        _topic.Open(Cluster.Start(4), added.Incarnation);
        Cluster.ChangeMembers(1, _topic.Info.Group, MemberChange.AddLearner(added));
        Cluster.TickUntil(() => Cluster[4].Replica(_topic.Info.Group).Applied == _topic.Partition.Replica.Applied);
        Assert.Equal(Cluster[2].Partition(_topic.Info).Capture().ToArray(), Cluster[4].Partition(_topic.Info).Capture().ToArray());
        Assert.InRange(_topic.BytesOnDisk(4), 1, _topic.BytesOnDisk(2) / 5);

        Cluster.ChangeMembers(1, _topic.Info.Group, MemberChange.AddVoter(added));
        _topic.Lead(added);
        Assert.Empty(Receive(Queue));
        Cluster.TickUntil(() => Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() > dueAt);
        Assert.Equal([35], Receive(Queue));
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "")]
    [InlineData(1, "sorted")]
    [InlineData(2, "sorted")]
    public void Seek_Back_BringsSurvivorsAlone_WhoeverHasThinned(int thinned, string routingKey)
    {
        _topic.Produce(_ => new DeliveryAttributes(0, 0, routingKey));
        _topic.DoAllBut(Queue, 0, 25, 26, 41);
        _topic.AwaitKept(0, 25, 26, 41);
        _topic.Thin(thinned);
        Assert.Equal([ErrorCode.OffsetOutOfRange], Redeliver(30));

        Assert.Equal(25, Queue.Seek(1, 5));
        Assert.Equal([ErrorCode.OffsetOutOfRange], Redeliver(30));
        Assert.Equal(3, _topic.Partition.Queues.ReadBacklog()!.Records);
        Assert.Equal([25, 26, 41], Receive(Queue));
        Assert.Equal(0, _topic.Partition.Queues.ReadBacklog()!.Records);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Subscription_ThatIsNew_GetsTheSurvivorsThatItWants_WhoeverHasThinned(int thinned)
    {
        _topic.Produce(offset => new DeliveryAttributes(0, 0, offset % 2 == 0 ? "even" : "odd"));
        _topic.DoAllBut(Queue, 0, 25, 26, 41);
        _topic.AwaitKept(0, 25, 26, 41);
        _topic.Thin(thinned);
        Assert.Equal([25, 41], Receive(_topic.Subscribe("odd")));
    }

    [Fact]
    public void Records_OfASubscriptionThatIsHeardOfLate_Stay_UntilItIsDoneToo()
    {
        _topic.Produce();
        _topic.DoAllBut(Queue, 0);
        Cluster.Tick(49);
        var other = _topic.Subscribe();
        Cluster.Tick(150);
        Assert.Equal(HandSurvivors.Records, _topic.Kept.Length);

        _topic.DoAllBut(other, 33);
        _topic.AwaitKept(0, 33);
    }

    [Fact]
    public void DeadRecord_WhoseLetterCannotLeave_Stays_UntilItHas()
    {
        _topic.Produce();
        Cluster.Cut(3);
        Queue.Settle(1, HandQueue.Item(_topic.DoAllBut(Queue, 0, 25)[1], SettleVerb.Reject));
        _topic.AwaitKept(0, 25);
        AssertShrinks(1);

        Cluster.Heal(3);
        _topic.AwaitKept(0);
        Assert.Equal([HandSurvivors.ValueAt(25)], Cluster.Fetch(3, HandSurvivors.Letters, 0).Values);
    }

    [Fact]
    public void MessageIds_OfFreedRecords_CountAfterARestart()
    {
        _topic.Produce(Identify);
        _topic.DoAllBut(Queue, 0);
        _topic.AwaitKept(0);
        Array.ForEach(HandSurvivors.All, _topic.Thin);
        _topic.RestartAll();

        var again = _topic.ProduceBatch(20, Identify);
        Assert.Equal((ErrorCode.None, true), (again.Code, again.IsDuplicate));

        static DeliveryAttributes Identify(long offset) => new() { MessageId = $"{offset}" };
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void Depth_OfTheTopic_CountsSurvivors_AndNothingThatIsFreed(bool isOfBytes, bool drops)
    {
        // Only what is in memory is dropped to the batch.
        using var topic = new HandSurvivors(tailBytes: isOfBytes && drops ? 1 << 20 : 0);
        topic.Produce();
        topic.DoAllBut(topic.Queue, 0, 25);
        topic.AwaitKept(0, 25);
        topic.Thin(1);
        var depth = isOfBytes ? new DepthLimits { Bytes = 20_000 } : new DepthLimits { Records = 20 };
        depth = depth with { Overflow = drops ? Overflow.DropOldest : Overflow.Reject };
        topic.Follow(topic.Info with { Config = topic.Info.Config with { Depth = depth } });

        Assert.Equal((ErrorCode.None, 0), (topic.ProduceBatch(60).Code, topic.Partition.StartOffset));
        Assert.Equal((ErrorCode.None, drops), (topic.ProduceBatch(70).Code, topic.Partition.StartOffset > 25));
        Assert.Equal(drops ? ErrorCode.None : ErrorCode.QueueFull, topic.ProduceBatch(80).Code);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Depth_OfSmallSurvivorsAmongLargeRecords_IsNotThatOfTheAverage(bool isOfTopic, bool drops)
    {
        long[] small = [0, 1, 2, 3];
        Cluster.Produce(1, _topic.Info, RawFrames.Batch([.. small.Select(HandSurvivors.ValueAt)]));
        var held = _topic.DoAllBut(Queue, small);
        Cluster.Produce(1, _topic.Info, RawFrames.Batch(new string('x', 100_000)));
        Queue.Settle(1, HandQueue.Ack(Assert.Single(Queue.Receive(1).Leases)));
        Queue.Settle(1, [.. held.Select(lease => HandQueue.Item(lease, SettleVerb.Release))]);

        var depth = new DepthLimits { Bytes = 20_000, Overflow = drops ? Overflow.DropOldest : Overflow.Reject };
        if (isOfTopic)
        {
            _topic.AwaitKept(small);
        }

        _topic.Follow(isOfTopic
            ? _topic.Info with { Config = _topic.Info.Config with { Depth = depth } }
            : HandQueue.Subscribed(_topic.Info, HandQueue.Subscription.Settings with { Depth = depth }));
        _topic.AwaitKept(small);
        _topic.Thin(1);
        Assert.Equal(ErrorCode.None, _topic.ProduceBatch(5).Code);
        Assert.Equal(14, _topic.Partition.Queues.ReadBacklog()!.Records);

        // The limit holds nevertheless.
        Array.ForEach([15, 25, 35], first => _topic.ProduceBatch(first));
        Assert.InRange(_topic.Partition.Queues.ReadBacklog()!.Records, 10, 30);
    }

    [Fact]
    public void Records_AreFreed_ThoughTheNextLookForTheirAgeIsDaysAway()
    {
        _topic.Follow(_topic.Info with { Config = _topic.Info.Config with { RetentionMs = 7 * 86_400_000L } });
        for (var offset = 0; offset < 2; offset++)
        {
            Cluster.Produce(1, _topic.Info, RawFrames.BatchAt(Cluster.Time.GetUtcNow(), 7, offset, HandSurvivors.ValueAt(offset)));
            _topic.DoAllBut(Queue, 0);
            _topic.AwaitKept(0);
            Cluster.TickUntil(() => _topic.Partition.Replica.DueAt > _topic.Partition.Replica.NowMilliseconds + 600_000);
        }
    }

    [Fact]
    public void Nothing_IsFreed_WhileABrokerMayBeOfAnEarlierVersion()
    {
        Cluster.Level = FeatureLevel.WideQueues - 1;
        _topic.Produce();
        _topic.DoAllBut(Queue, 5);
        Cluster.Tick(200);
        Assert.Equal((5, true), (_topic.Partition.StartOffset, _topic.Partition.Freed.IsEmpty));
    }

    private void AssertShrinks(int broker)
    {
        var before = _topic.BytesOnDisk(broker);
        _topic.Thin(broker);
        Assert.InRange(_topic.BytesOnDisk(broker), 1, before / 5);
    }

    private IEnumerable<long> Receive(HandQueue queue) => _topic.Receive(queue).Select(static lease => lease.First);

    private ErrorCode[] Redeliver(long offset) => Queue.Settle(1, new SettledItem(offset, 1, 0, SettleVerb.Redeliver, 0, string.Empty));
}
