using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Leases that a partition asks for in the name of receives that wait, right behind the records.</summary>
public sealed class RestingReceiveTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandQueue.Subscribed(
        HandCluster.Info(1, 2, 3), HandQueue.Subscription.Settings with { InFlightMax = 3 });

    private readonly HandQueue _queue;

    public RestingReceiveTests()
    {
        _queue = new HandQueue(_cluster, _info);
        Array.ForEach([1, 2, 3], id => _cluster.Start(id).Open(_info));
        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Lease_IsProposedBeforeItsRecordIsCommitted_AndGivenOnlyThen()
    {
        var waiter = Rest();
        var before = _cluster[1].Replica(_info.Group).Log.LastIndex;
        Array.ForEach([2, 3], _cluster.Cut);
        _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Equal(before.Next.Next, _cluster[1].Replica(_info.Group).Log.LastIndex);
        Assert.False(AnswerTo(waiter).IsCompleted);

        _cluster.Heal(2);
        _cluster.TickUntil(() => AnswerTo(waiter).IsCompleted);
        Assert.Equal([ErrorCode.None], _queue.Settle(1, HandQueue.Ack(Assert.Single(HandQueue.AnswerOf(AnswerTo(waiter)).Leases))));
    }

    [Fact]
    public void Partition_ThatCannotCommit_HoldsTheReceivesOfTwoBatchesOnly()
    {
        ReceiveWaiter[] waiters = [Rest(), Rest(), Rest()];
        Array.ForEach([2, 3], _cluster.Cut);
        _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Produce(1, _info, 7, 1, "b");
        _cluster.Produce(1, _info, 7, 2, "c");
        Assert.Equal([true, true, false], waiters.Select(static waiter => waiter.IsDone));

        _cluster.Heal(2);
        _cluster.TickUntil(() => waiters[2].IsDone);
    }

    [Fact]
    public void Lease_BehindARecordThatIsLost_GivesNothing()
    {
        var waiter = Rest();
        _cluster.Cut(1);
        _cluster.Produce(1, _info, 7, 0, "lost");
        var next = _cluster.AwaitLeader(_info.Group).Id;
        _cluster.Produce(next, _info, 8, 0, "kept");
        Assert.Equal(1, Assert.Single(_queue.Receive(next).Leases).Deliveries);

        _cluster.Heal(1);
        _cluster.TickUntil(() => AnswerTo(waiter).IsCompleted);
        Assert.Empty(HandQueue.AnswerOf(AnswerTo(waiter)).Leases);
    }

    [Fact]
    public void Records_GoToThoseThatHaveWaitedForLongest_AsFarAsTheyMayBeInFlight()
    {
        ReceiveWaiter[] waiters = [Rest(2), Rest(2), Rest(2)];
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c", "d", "e");
        Assert.Equal(
            [(0L, 2), (2L, 1)],
            waiters[..2].SelectMany(static one => HandQueue.AnswerOf(AnswerTo(one)).Leases).Select(static lease => (lease.First, lease.Count)));
        Assert.Null(waiters[2].LeaseOf(_info.Group));
    }

    [Fact]
    public void Receives_ThatStillAskElsewhereOrHaveGone_GetNoLease()
    {
        var asking = new ReceiveWaiter();
        _queue.Receive(1, waiter: asking);
        var gone = Rest();
        gone.Wake();
        _cluster.Produce(1, _info, 7, 0, "a");

        Assert.All([asking, gone], static waiter => Assert.Null(waiter.LeaseOf(HandQueue.AnswerOf(waiter.Woken))));
        Assert.Equal(1, Assert.Single(_queue.Receive(1).Leases).Deliveries);
    }

    private static Task<Received> AnswerTo(ReceiveWaiter waiter) => waiter.LeaseOf(HandQueue.AnswerOf(waiter.Woken))!.Answer;

    private ReceiveWaiter Rest(int recordsMax = 1)
    {
        var waiter = new ReceiveWaiter();
        Assert.Empty(_queue.Receive(1, recordsMax, waiter).Leases);
        waiter.Rest();
        return waiter;
    }
}
