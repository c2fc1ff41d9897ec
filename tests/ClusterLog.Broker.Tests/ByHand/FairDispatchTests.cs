using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Dispatch;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.ByHand;

public sealed class FairDispatchTests
{
    private const int Room = 32;

    [Fact]
    public void Burst_OfOneBatch_IsLeasedToAllWaitersInOneEntry()
    {
        using var rig = new DispatchRig(consumers: 4);
        ReceiveWaiter[] waiters = [Rest(rig), Rest(rig), Rest(rig), Rest(rig)];
        var before = rig.Cluster[1].Replica(rig.Info.Group).Log.LastIndex;
        rig.Produce(20);

        Assert.Equal([5, 5, 5, 5], waiters.Select(waiter => CountOf(rig, waiter)));
        Assert.Equal(before.Next.Next, rig.Cluster[1].Replica(rig.Info.Group).Log.LastIndex);
    }

    [Fact]
    public void Burst_OfSeveralBatches_LeavesSharesForConsumersThatAreBeingAnswered()
    {
        using var rig = new DispatchRig(consumers: 4);
        rig.Produce(2);
        Assert.Equal([1, 1], rig.Drain(Room));
        ReceiveWaiter[] waiters = [Rest(rig), Rest(rig)];
        rig.Produce(18);

        Assert.Equal([5, 5], waiters.Select(waiter => CountOf(rig, waiter)));
        Assert.Equal([5, 3], rig.Drain(Room));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Receive_WhosePickExpiresInTheSameEntry_SaysWhetherOthersAreReady(int records, bool hasOthers)
    {
        using var rig = new DispatchRig(settings: HandQueue.Subscription.Settings with { IsByKey = true });
        rig.Produce(records + 1, keyOf: static _ => "k");
        rig.Settle(rig.Receive(Room), SettleVerb.Ack);
        var subscription = rig.Info.Subscriptions[0];
        var expiry = new DiscardChange(subscription.Id, [(1, 2)], DiscardReason.Expired, false, 0);
        var sweep = new DiscardWork(rig.Info, subscription, expiry) { DeadlineMilliseconds = long.MaxValue };
        rig.Cluster[rig.Leader].Post(rig.Info.Group, sweep);

        var received = rig.Ask(Room);

        Assert.Empty(received.Leases);
        Assert.Equal(hasOthers, received.LostPicks);
    }

    [Fact]
    public void Burst_WhenWaitersHaveVanished_IsAllAvailableToTheRest()
    {
        using var rig = new DispatchRig(consumers: 4);
        ReceiveWaiter[] waiters = [Rest(rig), Rest(rig), Rest(rig), Rest(rig)];
        Assert.All(waiters[..3], static waiter => Assert.True(waiter.Wake()));
        rig.Produce(20);

        Assert.Equal(5, CountOf(rig, waiters[3]));
        Assert.Equal([5, 5, 5], rig.Drain(Room));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 0)]
    [InlineData(0, 1_000)]
    public void Records_ThatAreReadyTogether_AreShared(byte priority, int delayMs)
    {
        using var rig = new DispatchRig(consumers: 4);
        rig.Produce(20, new DeliveryAttributes(priority, delayMs == 0 ? 0 : rig.UnixNow + delayMs, ""));
        rig.Cluster.Tick(11);

        Assert.Equal([5, 5, 5, 5], rig.Drain(Room));
    }

    [Theory]
    [InlineData(SettleVerb.Release)]
    [InlineData(SettleVerb.Fail)]
    [InlineData(null)]
    internal void Records_ThatComeBackTogether_AreShared(SettleVerb? verb)
    {
        using var rig = new DispatchRig(consumers: 4);
        rig.Produce(20);
        var all = new HandQueue(rig.Cluster, rig.Info).Receive(1, Room, leaseMs: 1_000);
        if (verb is { } known)
        {
            rig.Settle(all, known);
        }

        rig.Cluster.Tick(11);
        Assert.Equal([5, 5, 5, 5], rig.Drain(Room));
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 6)]
    public void Keys_AreShared_HoweverManyRecordsEachHas(bool keyBatches, int expected)
    {
        using var rig = new DispatchRig(consumers: 4, HandQueue.Subscription.Settings with { IsByKey = true });
        rig.Produce(24, keyOf: static i => $"key {i / 3}");

        Assert.Equal([expected, expected, expected, expected], rig.Drain(Room, keyBatches));
    }

    [Fact]
    public void PlacesInFlight_AreShared()
    {
        using var rig = new DispatchRig(consumers: 4, HandQueue.Subscription.Settings with { InFlightMax = 8 });
        rig.Produce(100);

        Assert.Equal([2, 2, 2, 2], rig.Drain(Room));
    }

    [Fact]
    public void DeepBacklog_MovesInFullLeasesToItsEnd_AndTheNextBurstIsSharedAgain()
    {
        using var rig = new DispatchRig(consumers: 4);
        rig.Produce(6 * Room);
        Assert.Equal(Enumerable.Repeat(Room, 6), rig.Drain(Room));

        rig.Cluster.Tick(10);
        rig.Produce(20);
        Assert.Equal([5, 5, 5, 5], rig.Drain(Room));
    }

    [Fact]
    public void FastStream_KeepsItsBatchesWhole()
    {
        using var rig = new DispatchRig(consumers: 4);
        rig.Produce(1_000);
        rig.Drain(1_000);
        var waiter = Rest(rig);
        rig.Produce(20);

        Assert.Equal(20, CountOf(rig, waiter));
    }

    [Fact]
    public void LoneConsumer_GetsAllAtOnce()
    {
        using var rig = new DispatchRig(consumers: 1);
        var waiter = Rest(rig);
        rig.Produce(20);
        rig.Produce(20);

        Assert.Equal(20, CountOf(rig, waiter));
        Assert.Equal([20], rig.Drain(Room));
    }

    [Fact]
    public void ConsumerCount_ForgetsThoseThatDoNotReturn_WhileAnotherKeepsPolling()
    {
        using var cluster = new HandCluster();
        var count = new ConsumerCount(cluster.Time);
        Array.ForEach([1, 2, 3], _ => count.Enter());
        Array.ForEach([false, true, true], count.Leave);
        Assert.Equal(2, count.Value);

        for (var tick = 0; tick < ConsumerCount.LingerMs / 100; tick++)
        {
            count.Enter();
            Assert.Equal(2, count.Value);
            count.Leave(isAnswered: true);
            cluster.Tick();
        }

        Assert.Equal(1, count.Value);
    }

    private static ReceiveWaiter Rest(DispatchRig rig)
    {
        var waiter = new ReceiveWaiter();
        Assert.Empty(rig.Ask(Room, waiter).Leases);
        waiter.Rest();
        return waiter;
    }

    private static int CountOf(DispatchRig rig, ReceiveWaiter waiter) =>
        DispatchRig.Offsets(HandQueue.AnswerOf(waiter.LeaseOf(rig.Info.Group)!.Answer)).Length;
}
