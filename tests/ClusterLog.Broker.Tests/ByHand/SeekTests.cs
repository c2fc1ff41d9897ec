using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A subscription goes on elsewhere while others take part.</summary>
public sealed class SeekTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly HandQueue _queue;

    public SeekTests()
    {
        _queue = new HandQueue(_cluster, _info);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Seek_BetweenTwoReceivesOfOneTurn_LeavesTheRecordsToTheSecond()
    {
        var first = _queue.BeginReceive(1, recordsMax: 3);
        var sought = _queue.BeginSeek(1, 1);
        var second = _queue.BeginReceive(1, recordsMax: 3);
        _cluster.Settle();

        Assert.Equal(1, HandQueue.AnswerOf(sought));
        var (old, current) = (Assert.Single(HandQueue.AnswerOf(first).Leases), Assert.Single(HandQueue.AnswerOf(second).Leases));
        Assert.Equal((0L, 3, 1L, 2), (old.First, old.Count, current.First, current.Count));
        Assert.Equal(
            [ErrorCode.LeaseLost, ErrorCode.None], _queue.Settle(1, HandQueue.Ack(old with { First = 1, Count = 2 }), HandQueue.Ack(current)));
    }

    [Fact]
    public void Redeliver_OfRecordsThatASeekHasMadeNew_SucceedsAndHasEachComeOnce()
    {
        _queue.Settle(1, HandQueue.Ack(Assert.Single(_queue.Receive(1, recordsMax: 3).Leases)));
        _queue.Seek(1, 1);
        Assert.Equal(
            [ErrorCode.None, ErrorCode.None, ErrorCode.OffsetOutOfRange], _queue.Settle(1, Redeliver(0, 2), Redeliver(2, 1), Redeliver(2, 2)));
        Assert.Equal([(0L, 1), (1L, 2)], _queue.Receive(1, recordsMax: 9).Leases.Select(static lease => (lease.First, lease.Count)));
    }

    private static SettledItem Redeliver(long offset, int count) => new(offset, count, 0, SettleVerb.Redeliver, 0, string.Empty);
}
