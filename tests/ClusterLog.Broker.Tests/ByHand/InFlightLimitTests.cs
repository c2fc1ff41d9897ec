using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What <c>in.flight.max</c> counts; it is 2 here, and brokers allow 4 outstanding records.</summary>
public sealed class InFlightLimitTests : IDisposable
{
    private readonly HandCluster _cluster = new() { QueueRecordsMax = 4 };
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3), HandQueue.Subscription.Settings with { InFlightMax = 2 });
    private readonly HandQueue _queue;

    public InFlightLimitTests()
    {
        _queue = new HandQueue(_cluster, _info);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c", "d", "e");
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(FeatureLevel.LeasedLimit, 2)]
    [InlineData(FeatureLevel.LeasedLimit - 1, 0)]
    public void Records_ThatWaitForAnotherAttempt_HoldBackNoOthers_OnceAllBrokersCountSo(int level, int expected)
    {
        _cluster.Level = level;
        FailFor(60_000, Receive());
        Assert.Equal(expected, _queue.Receive(1, recordsMax: 5).Leases.Sum(static lease => lease.Count));
    }

    [Fact]
    public void Retries_ThatAreDue_WaitForAPlace()
    {
        FailFor(1_000, Receive());
        var held = Receive();
        _cluster.Tick(11);
        var waiter = new ReceiveWaiter();
        Assert.Empty(_queue.Receive(1, recordsMax: 5, waiter).Leases);
        _cluster.Tick(1);
        Assert.False(waiter.IsDone);

        _queue.Settle(1, HandQueue.Ack(held with { Count = 1 }));
        Assert.True(waiter.IsDone);
        Assert.Equal((0L, 1), RangeOf(Receive()));
    }

    [Fact]
    public void Leases_ThatRunOut_AreTakenOver_ThoughRetriesWereDueEarlier()
    {
        FailFor(1_000, Receive());
        Receive(leaseMs: 2_000);
        _cluster.Tick(21);
        Assert.Equal((2L, 2), RangeOf(Receive()));
    }

    [Fact]
    public void Redeliver_NeedsNoPlace_ButRoomAmongTheOutstanding()
    {
        _queue.Settle(1, HandQueue.Ack(Receive()));
        FailFor(60_000, Receive());
        Assert.Equal((4L, 1), RangeOf(Receive()));

        Assert.Equal([ErrorCode.None], _queue.Settle(1, Redeliver(0)));
        Assert.Equal([ErrorCode.TooManyRequests], _queue.Settle(1, Redeliver(1)));
    }

    private static SettledItem Redeliver(long offset) => new(offset, 1, 0, SettleVerb.Redeliver, 0, "");

    private static (long First, int Count) RangeOf(QueueLease lease) => (lease.First, lease.Count);

    private QueueLease Receive(long leaseMs = 30_000) => Assert.Single(_queue.Receive(1, recordsMax: 5, leaseMs: leaseMs).Leases);

    private void FailFor(int delayMs, QueueLease lease) =>
        Assert.Equal([ErrorCode.None], _queue.Settle(1, HandQueue.Item(lease, SettleVerb.Fail, delayMs)));
}
