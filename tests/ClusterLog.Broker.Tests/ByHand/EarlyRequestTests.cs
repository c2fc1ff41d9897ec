using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>
/// Requests read the metadata before the partitions hear of it, so they can name a subscription that the partition does
/// not have yet.
/// </summary>
public sealed class EarlyRequestTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);

    public EarlyRequestTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Requests_OfTheFirstSubscription_AreServed()
    {
        var queue = new HandQueue(_cluster, HandQueue.Subscribed(_info));
        var removal = Remove(0, 1);
        _cluster.Settle();
        Assert.Equal(1, HandQueue.AnswerOf(removal));

        var lease = Assert.Single(queue.Receive(1).Leases);
        Assert.Equal(1, lease.First);
        Assert.Equal([ErrorCode.None], queue.Settle(1, HandQueue.Ack(lease)));
        queue.Seek(1, 0);
        Assert.Equal(0, Assert.Single(queue.Receive(1).Leases).First);
    }

    [Fact]
    public void Propose_OneRequestThrows_AnswersAllOfItsEntry()
    {
        var (earlier, broken) = (Remove(0, 1), new BrokenWork(_info));
        _cluster[1].Post(_info.Group, broken);
        var later = Remove(1, 2);
        _cluster.Settle();

        Assert.True(_cluster[1].Replica(_info.Group).IsStopped);
        Assert.True(broken.IsAnswered);
        Assert.IsType<BrokerException>(earlier.Exception?.InnerException);
        Assert.IsType<BrokerException>(later.Exception?.InnerException);
    }

    private Task<long> Remove(long first, long end)
    {
        var work = new RemoveWork(HandQueue.Subscribed(_info), HandQueue.Subscription, [(first, end)])
        {
            DeadlineMilliseconds = _cluster.Time.GetMilliseconds() + 60_000,
        };
        _cluster[1].Post(_info.Group, work);
        return work.Answer;
    }

    private sealed class BrokenWork(PartitionInfo address) : QueueWork(address)
    {
        public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes) =>
            throw new InvalidOperationException("A broken invariant.");

        public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
        {
        }

        protected override void OnCompleted()
        {
        }

        protected override void OnFailed(ErrorCode code, string message)
        {
        }
    }
}
