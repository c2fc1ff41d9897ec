using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>One subscription's queue in a partition of a <see cref="HandCluster"/>, as its workers see it.</summary>
internal sealed class HandQueue(HandCluster cluster, PartitionInfo partition)
{
    /// <summary>The subscription that <see cref="Subscribed(PartitionInfo)"/> adds.</summary>
    public static readonly SubscriptionInfo Subscription = new(
        "work", "t", new LogIndex(5), 1, 1_000_000, [], new SubscriptionSettings { DeadLetterTopic = "work.dead", JitterMs = 0 });

    private readonly SubscriptionInfo _subscription = partition.Subscriptions[0];

    /// <summary>The partition with the subscription, as the metadata has it from the entry on that created it.</summary>
    public static PartitionInfo Subscribed(PartitionInfo partition) => Subscribed(partition, Subscription.Settings);

    /// <summary>The same with other settings.</summary>
    public static PartitionInfo Subscribed(PartitionInfo partition, SubscriptionSettings settings) => partition with
    {
        Subscriptions = [Subscription with { Settings = settings }],
        SubscriptionsAt = Subscription.Id,
    };

    /// <summary>A request that nothing has happened to yet.</summary>
    public Task<Received> BeginReceive(int broker, int recordsMax = 1, ReceiveWaiter? waiter = null, long leaseMs = 30_000)
    {
        var work = new ReceiveWork(partition, _subscription, recordsMax, 1 << 20, leaseMs, waiter)
        {
            DeadlineMilliseconds = Deadline(),
        };
        cluster[broker].Post(partition.Group, work);
        return work.Answer;
    }

    /// <summary>What a receive gives; everything has settled then.</summary>
    public Received Receive(int broker, int recordsMax = 1, ReceiveWaiter? waiter = null, long leaseMs = 30_000)
    {
        var answer = BeginReceive(broker, recordsMax, waiter, leaseMs);
        cluster.Settle();
        return AnswerOf(answer);
    }

    /// <summary>A request that nothing has happened to yet.</summary>
    public Task<ErrorCode[]> BeginSettle(int broker, params SettledItem[] items) => BeginSettle(broker, _subscription, items);

    /// <summary>The error of each item; everything has settled then.</summary>
    public ErrorCode[] Settle(int broker, params SettledItem[] items) => Settle(broker, _subscription, items);

    /// <summary>The same while the subscription has other settings.</summary>
    public ErrorCode[] Settle(int broker, SubscriptionInfo subscription, params SettledItem[] items)
    {
        var answer = BeginSettle(broker, subscription, items);
        cluster.Settle();
        return AnswerOf(answer);
    }

    /// <summary>Has the subscription go on elsewhere; everything has settled then.</summary>
    public long Seek(int broker, long offset, bool skipsEarlier = false)
    {
        var answer = BeginSeek(broker, offset, skipsEarlier);
        cluster.Settle();
        return AnswerOf(answer);
    }

    /// <summary>A request that nothing has happened to yet.</summary>
    public Task<long> BeginSeek(int broker, long offset, bool skipsEarlier = false)
    {
        var work = new SeekWork(partition, _subscription, offset, skipsEarlier) { DeadlineMilliseconds = Deadline() };
        cluster[broker].Post(partition.Group, work);
        return work.Answer;
    }

    /// <summary>A request that nothing has happened to yet.</summary>
    public Task<Peeked> BeginPeek(int broker, WorkState state, int recordsMax = 100)
    {
        var work = new PeekWork(partition, _subscription, state, recordsMax) { DeadlineMilliseconds = Deadline() };
        cluster[broker].Post(partition.Group, work);
        return work.Answer;
    }

    /// <summary>What a request was answered, which it must have been.</summary>
    public static T AnswerOf<T>(Task<T> answer)
    {
        Assert.True(answer.IsCompletedSuccessfully, $"{answer.Status} {answer.Exception}");
        return answer.Result;
    }

    public static SettledItem Ack(QueueLease lease) => Item(lease, SettleVerb.Ack);

    public static SettledItem Item(QueueLease lease, SettleVerb verb, int delayMs = 0, string reason = "") =>
        new(lease.First, lease.Count, lease.Token, verb, delayMs, reason);

    private long Deadline() => (cluster.Time.GetTimestamp() / TimeSpan.TicksPerMillisecond) + 60_000;

    private Task<ErrorCode[]> BeginSettle(int broker, SubscriptionInfo subscription, SettledItem[] items)
    {
        var work = new SettleWork(partition, subscription, items, cluster.NextRandom())
        {
            DeadlineMilliseconds = Deadline(),
            ReplicatesDetails = true,
        };
        cluster[broker].Post(partition.Group, work);
        return work.Answer;
    }
}
