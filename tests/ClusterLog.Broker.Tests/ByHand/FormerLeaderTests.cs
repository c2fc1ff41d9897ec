using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Leases that are proposed but not yet committed when broker 1 loses its leadership.</summary>
public sealed class FormerLeaderTests : IDisposable
{
    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly HandQueue _queue;

    public FormerLeaderTests()
    {
        _queue = new HandQueue(_cluster, _info);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
        _cluster.Produce(1, _info, 7, 0, "a", "b");
    }

    private bool Leads => _cluster[1].Replica(_info.Group).Leads;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Lease_CommittedByTheNextLeader_IsDeliveredAndCanBeAcknowledged()
    {
        var ack = _queue.BeginSettle(1, HandQueue.Ack(Assert.Single(_queue.Receive(1).Leases)));
        var answer = _queue.BeginReceive(1);
        var empty = _queue.BeginReceive(1);
        _cluster[1].Turn();
        _cluster.Deliver();
        Depose();

        // An acknowledgement in the same entry can be retried at the next leader, so it does not wait.
        Assert.True(ack.IsCompleted);
        _cluster.Heal(1);
        _cluster.TickUntil(() => answer.IsCompleted);

        var lease = Assert.Single(HandQueue.AnswerOf(answer).Leases);
        Assert.Equal((1L, 1, 0), (lease.First, lease.Deliveries, lease.Failures));
        Assert.Equal(ErrorCode.NotLeader, HandQueue.AnswerOf(empty).Code);
        Assert.Equal([ErrorCode.None], _queue.Settle(_cluster.AwaitLeader(_info.Group).Id, HandQueue.Ack(lease)));
    }

    [Fact]
    public void LeasedRecords_AreReadWithoutLeadership()
    {
        var leases = _queue.Receive(1).Leases;
        Depose();
        var reader = new LeaseReader(_cluster[1], new(), static (_, cold) => Task.FromResult(cold()));
        using var memory = reader.NewBuffers();
        var post = new HandPost(_cluster, MetadataSnapshot.Empty);
        Task<LeaseRead> read = null!;

        post.Begin(() => read = reader.ReadAsync(_info, leases, 1 << 20, memory));
        post.Settle();

        Assert.Equal(leases, HandQueue.AnswerOf(read).Leases);
        Assert.Single(HandQueue.AnswerOf(read).Batches);
    }

    [Fact]
    public void Leases_BeyondTheEndOfTheNextLeadersLog_AreRefusedAndHideNothing()
    {
        _cluster.Cut(1);
        List<Task<Received>> answers = [];
        for (var entry = 0; entry < 5; entry++)
        {
            answers.Add(_queue.BeginReceive(1));
            _cluster.Settle();
        }

        Depose();
        _cluster.Heal(1);
        _cluster.TickUntil(() => answers[0].IsCompleted);

        Assert.All(answers, static answer => Assert.Equal(ErrorCode.NotLeader, HandQueue.AnswerOf(answer).Code));
        var lease = Assert.Single(_queue.Receive(_cluster.AwaitLeader(_info.Group).Id).Leases);
        Assert.Equal((0L, 1), (lease.First, lease.Deliveries));
    }

    [Fact]
    public void Lease_OfABrokerThatStaysCutOff_TimesOut()
    {
        var answer = _queue.BeginReceive(1);
        Depose();
        Assert.False(answer.IsCompleted);

        _cluster.TickUntil(() => answer.IsCompleted, ticksMax: 600);

        Assert.Equal(ErrorCode.RequestTimedOut, HandQueue.AnswerOf(answer).Code);
    }

    private void Depose()
    {
        _cluster.Cut(1);
        _cluster.TickUntil(() => !Leads);
        _cluster.AwaitLeader(_info.Group);
    }
}
