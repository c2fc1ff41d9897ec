using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>How a partition's replicas hand out records that do not go by their offsets alone.</summary>
public sealed partial class SortedQueueTests : IDisposable
{
    // Of two chunks whose records are not all aside.
    private const int AsideBytesMax = 2 * OffsetChunk.Size / 8;

    private readonly HandCluster _cluster = new() { AsideBytesMax = AsideBytesMax };
    private readonly HandPost _post;
    private PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));

    public SortedQueueTests()
    {
        _post = new HandPost(_cluster, MetadataSnapshot.Empty);
        foreach (var id in new[] { 1, 2, 3 })
        {
            var broker = _cluster.Start(id);
            _post.Open(broker);
            broker.Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    private HandQueue Queue => new(_cluster, _info);

    private long UnixNow => _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void DelayedRecord_ComesWhenItIsDue_AndWhoWaitsIsToldWhenThatIs()
    {
        var dueAt = UnixNow + 5_000;
        Produce(new DeliveryAttributes(0, dueAt, ""), default);
        Assert.Equal([1], Receive(1));

        var waiter = new ReceiveWaiter();
        Assert.Equal(dueAt, Ask(1, waiter).NextDueAt);
        _cluster.Tick(49);
        Assert.Empty(Ask(1).Leases);
        _cluster.Tick();
        Assert.Equal([0], Receive(1));
    }

    [Fact]
    public void DelayedRecord_ThatIsDueBeforeTheOthers_WakesWhoWaitsForThose()
    {
        Produce(new DeliveryAttributes(0, UnixNow + 90_000, ""));
        Assert.Empty(Ask(1).Leases);
        var waiter = new ReceiveWaiter();
        Ask(1, waiter);
        Assert.False(waiter.IsDone);
        Produce(new DeliveryAttributes(0, UnixNow + 5_000, ""));
        Assert.True(waiter.IsDone);
    }

    [Fact]
    public void DelayedRecord_ThatIsDueWhileNobodyWorks_CountsAsDelayedNoMore()
    {
        Produce(new DeliveryAttributes(0, UnixNow + 5_000, ""));
        Assert.Empty(Ask(1).Leases);
        var queues = _cluster[1].Partition(_info).Queues;
        Assert.Equal(1, queues.DelayedOf(HandQueue.Subscription.Id));
        _cluster.Tick(50);
        Assert.Equal(0, queues.DelayedOf(HandQueue.Subscription.Id));
    }

    [Fact]
    public void UrgentRecords_GoFirst_AlsoBeforeThoseFromBeforeThereWereAny()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
        Assert.Equal([0], Receive(1));
        Produce(new DeliveryAttributes(3, 0, ""), new DeliveryAttributes(9, 0, ""));
        Assert.Equal([4], Receive(1));
        Assert.Equal([3], Receive(1));
        Assert.Equal([1, 2], Receive(1, recordsMax: 5));
    }

    [Fact]
    public void Leader_ThatIsNew_KnowsWhatIsAside()
    {
        var dueAt = UnixNow + 20_000;
        Produce(new DeliveryAttributes(0, dueAt, ""), default, new DeliveryAttributes(1, 0, ""), default);
        Assert.Equal([2], Receive(1));
        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;
        Assert.Equal([1], Receive(next));
        Assert.Equal([3], Receive(next));
        Assert.Empty(Ask(next).Leases);
        _post.TickUntil(() => Receive(next).Contains(0));
        Assert.InRange(UnixNow, dueAt, dueAt + 100);
    }

    [Fact]
    public void Records_OfAKey_GoOneAfterTheOther()
    {
        Subscribe(HandQueue.Subscription.Settings with { IsByKey = true });
        ProduceKeys("a", "a", "b", "a", null, null);
        var first = Ask(1, recordsMax: 10).Leases;
        Assert.Equal([0, 2, 4, 5], first.SelectMany(Offsets));
        Assert.Empty(Ask(1).Leases);

        Assert.Equal([ErrorCode.None], Settle(1, HandQueue.Item(first[0], SettleVerb.Fail, delayMs: 1_000)));
        Assert.Empty(Ask(1).Leases);
        _cluster.Tick(10);
        var again = Assert.Single(Ask(1).Leases);
        Assert.Equal((0, 2), (again.First, again.Deliveries));
        var waiter = new ReceiveWaiter();
        Ask(1, waiter);
        Assert.Equal([ErrorCode.None], Settle(1, HandQueue.Ack(again)));
        Assert.True(waiter.IsDone);
        Assert.Equal([1], Receive(1));
    }

    [Fact]
    public void FirstRecords_OfAQueueThatNobodyHasGotAnythingOf_WakeWhoWaits()
    {
        Subscribe(HandQueue.Subscription.Settings with { IsByKey = true });
        var waiter = new ReceiveWaiter();
        Ask(1, waiter);
        ProduceKeys("a");
        _post.Settle();
        Assert.True(waiter.IsDone);
    }

    [Fact]
    public void Records_ThatTheFilterExcludes_AreNoWork()
    {
        Subscribe(HandQueue.Subscription.Settings with { RoutingKeys = "mail.*" });
        Produce(new DeliveryAttributes(0, 0, "sms.new"), new DeliveryAttributes(0, 0, "mail.new"), default);
        Assert.Equal([1], Receive(1, recordsMax: 10));
        var queue = _cluster[1].Partition(_info).Queues.Table.Find(HandQueue.Subscription.Id)!;
        Assert.Equal((3, 0), (queue.Next, queue.Aside.Count));
    }

    [Fact]
    public void Order_ThatIsAltered_HoldsForWhatIsAside()
    {
        Produce(new DeliveryAttributes(1, 0, ""), new DeliveryAttributes(2, 0, ""), new DeliveryAttributes(3, 0, ""));
        Assert.Equal([2], Receive(1));
        Subscribe(HandQueue.Subscription.Settings with { IsByKey = true });
        Assert.Equal([0], Receive(1));
    }

    [Fact]
    public void Order_ThatIsAltered_HoldsAlsoWhereAWorkerHasNotHeardOfIt()
    {
        Produce(new DeliveryAttributes(1, 0, ""), new DeliveryAttributes(2, 0, ""));
        var before = Queue;
        Subscribe(HandQueue.Subscription.Settings with { IsByKey = true });
        Assert.Empty(before.Receive(1).Leases);
        _post.Settle();
        Assert.Equal([0], Receive(1));
    }

    [Fact]
    public void DueRecord_ThatHasNoRoom_IsWaitedForUntilOthersAreDone()
    {
        Subscribe(HandQueue.Subscription.Settings with { InFlightMax = 1 });
        Produce(new DeliveryAttributes(0, UnixNow + 5_000, ""), default);
        var lease = Assert.Single(Ask(1).Leases);
        _cluster.Tick(51);
        var waiter = new ReceiveWaiter();
        Assert.InRange(Ask(1, waiter).NextDueAt, UnixNow + 1, long.MaxValue);
        Assert.Equal([ErrorCode.None], Settle(1, HandQueue.Ack(lease)));
        Assert.True(waiter.IsDone);
        Assert.Equal([0], Receive(1));
    }

    [Fact]
    public void NewRecords_WaitWhileTooManyAreAside()
    {
        var delayed = new DeliveryAttributes(0, UnixNow + 5_000, "");
        Produce([default, .. Enumerable.Repeat(delayed, OffsetChunk.Size)]);
        Assert.Equal([0], Receive(1));
        Produce(default(DeliveryAttributes));
        Assert.Empty(Ask(1).Leases);
        _cluster.Tick(51);
        Assert.Equal(OffsetChunk.Size, Receive(1, recordsMax: OffsetChunk.Size).Length);
        Assert.Equal([OffsetChunk.Size + 1], Receive(1));
    }

    [Fact]
    public void Receive_BeforeTheLogWasRead_SaysFromWhereOnItHasToBe()
    {
        Produce(new DeliveryAttributes(1, 0, ""), default);
        Assert.Equal((0, 2), Queue.Receive(1).Unsorted);
        _post.Settle();
        Assert.Equal([0], Receive(1));
        Assert.Equal([1], Receive(1));
        Assert.Null(Queue.Receive(1).Unsorted);
    }

    [Fact]
    public void Seek_Back_HasRecordsSortedAnew()
    {
        var dueAt = UnixNow + 20_000;
        Produce(default, new DeliveryAttributes(3, 0, ""), new DeliveryAttributes(0, dueAt, ""), new DeliveryAttributes(9, 0, ""));
        Assert.Equal([1, 3], Receive(1, recordsMax: 2));
        Assert.Equal(1, Queue.Seek(1, offset: 1));
        Assert.Equal([3], Receive(1));
        Assert.Equal([1], Receive(1));
        Assert.Equal([0], Receive(1));
        Assert.Empty(Receive(1));
        _post.TickUntil(() => Receive(1).Contains(2));
        Assert.InRange(UnixNow, dueAt, dueAt + 100);

        Assert.Equal(4, Queue.Seek(1, offset: 4, skipsEarlier: true));
        _cluster.Tick(1_000);
        Assert.Empty(Receive(1));
    }

    [Fact]
    public void Peek_OfASortedQueue_ShowsItsOrderAndTakesNothing()
    {
        var dueAt = UnixNow + 20_000;
        Produce(default, new DeliveryAttributes(3, 0, ""), new DeliveryAttributes(0, dueAt + 1, ""), new DeliveryAttributes(0, dueAt, ""));
        Peek(WorkState.Ready);
        _post.Settle();
        Assert.Equal([1, 0], Peek(WorkState.Ready));
        Assert.Equal([3, 2], Peek(WorkState.Delayed));
        Assert.Equal([3, 2], Peek(WorkState.Delayed));
        Assert.Equal([1, 0], Receive(1, recordsMax: 2).Order().Reverse());
        Assert.Empty(Peek(WorkState.Ready));
    }

    private static IEnumerable<long> Offsets(QueueLease lease) => Enumerable.Range(0, lease.Count).Select(i => lease.First + i);

    private void Subscribe(SubscriptionSettings settings)
    {
        _info = HandQueue.Subscribed(_info, settings);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster[id].Partition(_info).Follow(_info);
        }
    }

    private void Produce(params DeliveryAttributes[] deliveries)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var delivery in deliveries)
        {
            builder.Append(1, key: null, "task"u8.ToArray(), delivery: delivery);
        }

        _cluster.Produce(1, _info, builder.Build(-1, -1, -1).ToArray());
        _post.Settle();
    }

    private void ProduceKeys(params string?[] keys)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var key in keys)
        {
            builder.Append(1, key is null ? (ReadOnlyMemory<byte>?)null : Encoding.UTF8.GetBytes(key), "task"u8.ToArray());
        }

        _cluster.Produce(1, _info, builder.Build(-1, -1, -1).ToArray());
    }

    private IEnumerable<long> Peek(WorkState state)
    {
        var answer = Queue.BeginPeek(1, state);
        _cluster.Settle();
        return HandQueue.AnswerOf(answer).Runs.SelectMany(static run => Enumerable.Range(0, (int)run.Count).Select(i => run.First + i));
    }

    /// <summary>What a worker gets that waits until the log was read for its queue.</summary>
    private Received Ask(int broker, ReceiveWaiter? waiter = null, int recordsMax = 1, long leaseMs = 30_000)
    {
        var answer = Queue.BeginReceive(broker, recordsMax, waiter, leaseMs);
        _post.Settle();
        if (waiter is null && HandQueue.AnswerOf(answer).Leases.Count == 0)
        {
            answer = Queue.BeginReceive(broker, recordsMax, leaseMs: leaseMs);
            _post.Settle();
        }

        return HandQueue.AnswerOf(answer);
    }

    private long[] Receive(int broker, int recordsMax = 1) => [.. Ask(broker, recordsMax: recordsMax).Leases.SelectMany(Offsets)];

    private ErrorCode[] Settle(int broker, SettledItem item)
    {
        var answer = Queue.BeginSettle(broker, item);
        _post.Settle();
        return HandQueue.AnswerOf(answer);
    }
}
