using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>How a partition's replicas hand out its records as work.</summary>
public sealed class QueueTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly HandQueue _queue;

    public QueueTests()
    {
        _queue = new HandQueue(_cluster, _info);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Requests_OfOneTurn_ShareAnEntry()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
        var first = Assert.Single(_queue.Receive(1).Leases);
        var before = LastIndex;
        var acked = _queue.BeginSettle(1, HandQueue.Ack(first));
        var received = new[] { _queue.BeginReceive(1), _queue.BeginReceive(1), _queue.BeginReceive(1) };
        _cluster.Settle();

        Assert.Equal(before.Next, LastIndex);
        Assert.Equal([ErrorCode.None], HandQueue.AnswerOf(acked));
        Assert.Equal([1L, 2], received.SelectMany(static answer => HandQueue.AnswerOf(answer).Leases).Select(static lease => lease.First));
    }

    [Fact]
    public void Outcomes_OfTwoEntriesAppliedTogether_GoToTheirOwnRequests()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
        _cluster.Cut(2);
        _cluster.Cut(3);
        var one = _queue.BeginReceive(1, recordsMax: 2);
        _cluster.Settle();
        var other = _queue.BeginReceive(1, recordsMax: 2);
        _cluster.Settle();
        Assert.False(one.IsCompleted || other.IsCompleted);
        _cluster.Heal(2);
        _cluster.TickUntil(() => one.IsCompleted && other.IsCompleted);

        var (first, second) = (Assert.Single(HandQueue.AnswerOf(one).Leases), Assert.Single(HandQueue.AnswerOf(other).Leases));
        Assert.Equal((0L, 2, 2L, 1), (first.First, first.Count, second.First, second.Count));
        Assert.True(first.Token < second.Token);
    }

    [Fact]
    public void Receive_WithNothingReady_WritesNothing_AndIsWokenByTheNextRecord()
    {
        var before = LastIndex;
        ReceiveWaiter[] waiters = [new(), new()];
        Assert.All(waiters, waiter => Assert.Equal(long.MaxValue, _queue.Receive(1, waiter: waiter).NextDueAt));
        Assert.Equal(before, LastIndex);

        _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Equal(_info.Group, HandQueue.AnswerOf(waiters[0].Woken));
        Assert.False(waiters[1].IsDone);
        Assert.Equal(0, Assert.Single(_queue.Receive(1).Leases).First);
    }

    [Fact]
    public void Waiter_ThatIsNotComing_LeavesTheRecordToTheNext()
    {
        ReceiveWaiter[] waiters = [new(), new(), new()];
        Assert.All(waiters, waiter => _queue.Receive(1, waiter: waiter));
        waiters[0].Wake();
        _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Equal([null, _info.Group], waiters[..2].Select(static waiter => HandQueue.AnswerOf(waiter.Woken)));
        Assert.False(waiters[2].IsDone);

        _cluster[1].Post(_info.Group, new NudgeWork(_info.Group));
        _cluster.Settle();
        Assert.Equal(_info.Group, HandQueue.AnswerOf(waiters[2].Woken));
    }

    [Fact]
    public void Waiter_IsTold_WhenARecordComesBack_AndWokenWhereThatIsSooner()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b");
        var leases = new[] { _queue.Receive(1, leaseMs: 60_000), _queue.Receive(1, leaseMs: 60_000) };
        var waiter = new ReceiveWaiter();
        Assert.Equal(UnixNow + 60_000, _queue.Receive(1, waiter: waiter).NextDueAt);

        _queue.Settle(1, HandQueue.Item(leases[0].Leases[0], SettleVerb.Release, delayMs: 90_000));
        Assert.False(waiter.IsDone);
        _queue.Settle(1, HandQueue.Item(leases[1].Leases[0], SettleVerb.Release, delayMs: 5_000));
        Assert.True(waiter.IsDone);
        Assert.Equal(UnixNow + 5_000, _queue.Receive(1).NextDueAt);
        _cluster.Tick(50);
        Assert.Equal((1L, 2), Deliveries());

        (long, int) Deliveries()
        {
            var lease = Assert.Single(_queue.Receive(1).Leases);
            return (lease.First, lease.Deliveries);
        }
    }

    [Fact]
    public void Lease_SurvivesAChangeOfLeader_AndOnlyItsLastTokenSettles()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        var old = Assert.Single(_queue.Receive(1, leaseMs: 60_000).Leases);
        var waiter = new ReceiveWaiter();
        _queue.Receive(1, waiter: waiter);
        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;
        Assert.Empty(_queue.Receive(next).Leases);

        _cluster.Tick(600);
        next = _cluster.AwaitLeader(_info.Group).Id;
        var again = Assert.Single(_queue.Receive(next).Leases);
        Assert.Equal((2, 1), (again.Deliveries, again.Failures));
        Assert.Equal([ErrorCode.LeaseLost, ErrorCode.None], _queue.Settle(next, HandQueue.Ack(old), HandQueue.Ack(again)));

        _cluster.Heal(1);
        _cluster.TickUntil(() => waiter.IsDone);
    }

    [Fact]
    public void Requests_WhileAHandoverFails_AreServedByTheOldLeader()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Cut(3);
        _cluster[1].Replica(_info.Group).TransferLeadership(new ReplicaId(3));
        var answer = _queue.BeginReceive(1);
        _cluster.Settle();
        Assert.False(answer.IsCompleted);
        _cluster.TickUntil(() => answer.IsCompleted, ticksMax: 30);
        Assert.Single(HandQueue.AnswerOf(answer).Leases);
    }

    [Fact]
    public void Requests_AtAFollower_AreSentToTheLeader()
    {
        var received = _queue.Receive(2);
        Assert.Equal((ErrorCode.NotLeader, 1), (received.Code, received.Leader.Replica.Value));
        var settled = _queue.BeginSettle(2, HandQueue.Ack(new(0, 1, 1, 1, 0)));
        _cluster.Settle();
        var refusal = Assert.IsType<BrokerException>(settled.Exception!.InnerException);
        Assert.Equal((ErrorCode.NotLeader, 1), (refusal.Code, refusal.Leader.Replica.Value));
    }

    [Fact]
    public void Queue_OfADeletedSubscription_IsClosed_ButNotByALeaderThatHasYetToHearOfANewOne()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Single(_queue.Receive(1).Leases);
        Follow(_info with { Subscriptions = [], SubscriptionsAt = new LogIndex(4) });
        _cluster.Tick(20);
        Assert.Equal(1, _cluster[1].Partition(_info).Queues.Table.Count);

        Follow(_info with { Subscriptions = [], SubscriptionsAt = new LogIndex(6) });
        _cluster.Tick(20);
        Assert.All([1, 2, 3], id => Assert.Equal(0, _cluster[id].Partition(_info).Queues.Table.Count));
        Assert.Equal(ErrorCode.UnknownSubscription, _queue.Receive(1).Code);
    }

    [Fact]
    public void Queue_WhoseSubscriptionIsDeletedWhileItOpens_IsClosed()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Cut(2);
        _cluster.Cut(3);
        var answer = _queue.BeginReceive(1);
        _cluster.Settle();
        Follow(_info with { Subscriptions = [], SubscriptionsAt = new LogIndex(6) });
        _cluster.Settle();
        _cluster.Heal(2);
        _cluster.TickUntil(() => answer.IsCompleted);
        _cluster.TickUntil(() => _cluster[1].Partition(_info).Queues.Table.Count == 0);
    }

    [Fact]
    public void Consumers_AtTheEnd_SleepThroughWork()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        var consumer = new FetchWaiter(TimeProvider.System).Begin();
        new PartitionQuestion(_info, 1, 1 << 20, 1, consumer).ReadOn(_cluster[1].Shard, [], new());
        _queue.Settle(1, HandQueue.Ack(_queue.Receive(1).Leases[0]));
        Assert.False(consumer.IsOver);
        _cluster.Produce(1, _info, 7, 1, "b");
        Assert.True(consumer.IsOver);
    }

    [Fact]
    public void Lease_ThatWasUnderWayWhenTheFirstDelayedRecordCame_StopsBeforeIt()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Cut(2);
        _cluster.Cut(3);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, "later"u8.ToArray(), [], new DeliveryAttributes(0, DeliveryAttributes.NotBeforeMax, string.Empty));
        _cluster.Produce(1, _info, builder.Build(7, 0, 1).ToArray());
        var answer = _queue.BeginReceive(1, recordsMax: 10);
        _cluster.Settle();
        _cluster.Heal(2);
        _cluster.Heal(3);
        _cluster.TickUntil(() => answer.IsCompleted);
        var lease = Assert.Single(HandQueue.AnswerOf(answer).Leases);
        Assert.Equal((0L, 1), (lease.First, lease.Count));
        _cluster.TickUntil(() => _cluster[3].Partition(_info).HighWatermark == 2);
        Assert.All([1, 2, 3], id => Assert.Equal(1, _cluster[id].Partition(_info).DeliveriesFrom));
    }

    [Fact]
    public void Redeliver_OfAnOutstandingRecord_NeedsNoRoom()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b");
        _queue.Settle(1, HandQueue.Ack(_queue.Receive(1).Leases[0]));
        _queue.Receive(1);
        _cluster.Level = FeatureLevel.LeasedLimit - 1; // where a setting makes a queue full
        var full = HandQueue.Subscription with { Settings = HandQueue.Subscription.Settings with { InFlightMax = 1 } };
        Assert.Equal(
            [ErrorCode.TooManyRequests, ErrorCode.None],
            _queue.Settle(1, full, Unleased(0, SettleVerb.Redeliver), Unleased(1, SettleVerb.Redeliver)));
    }

    [Fact]
    public void Drop_OfRecordsThatAreNotParked_WritesNothing()
    {
        _cluster.Produce(1, _info, 7, 0, "a");
        _queue.Receive(1);
        var before = LastIndex;
        Assert.Equal(
            [ErrorCode.None, ErrorCode.InvalidArgument],
            _queue.Settle(1, Unleased(0, SettleVerb.Drop), Unleased(0, SettleVerb.Drop) with { Token = 1 }));
        Assert.Equal(before, LastIndex);
    }

    private static SettledItem Unleased(long offset, SettleVerb verb) => HandQueue.Item(new QueueLease(offset, 1, 0, 0, 0), verb);

    private LogIndex LastIndex => _cluster[1].Replica(_info.Group).Log.LastIndex;

    private long UnixNow => _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private void Follow(PartitionInfo info)
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster[id].Partition(_info).Follow(info);
        }
    }
}
