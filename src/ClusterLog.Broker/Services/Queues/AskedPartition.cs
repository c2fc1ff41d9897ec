using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>A partition that a receive asks, again and again.</summary>
internal sealed class AskedPartition(string topic, int partition)
{
    private long _end = long.MaxValue;

    public string Topic => topic;

    public int Partition => partition;

    public SubscribedPartition Found { get; set; }

    /// <summary>The highest priority that it may have ready, as of the last look.</summary>
    public int Urgency { get; set; }

    /// <inheritdoc cref="ReceiveWork.AwaitedEnd"/>
    public long AwaitedEnd { get; set; } = long.MaxValue;

    /// <inheritdoc cref="ReceiveWork.FirstAskedAt"/>
    public long? FirstAskedAt { get; set; }

    /// <summary>Whether an empty answer is too early to say that the partition has nothing.</summary>
    public bool MayHaveMoreSoon(Received received) =>
        (received.Unsorted is { } unsorted && HadBefore(unsorted))
        || received.HasUndelivered
        || received.LostPicks
        || received.AwaitsRelatives
        || (received.Leases.Count > 0 && received.Expiry != default);

    /// <summary>Why the receive fails unless another partition has records; null if it does not.</summary>
    public BrokerException? FindRefusal(Received received, TimeSpan overdue)
    {
        if (received.Code != ErrorCode.None)
        {
            return new(received.Code, received.Message) { Leader = received.Leader };
        }

        // A partition whose relatives stay silent is as unavailable as one without a leader.
        return received.AwaitsRelatives && overdue.TotalMilliseconds >= SubscriptionGate.ValidMs
            ? new(ErrorCode.LeaderNotAvailable, $"{Found.Partition} is waiting to hear from a parent or a child.")
            : null;
    }

    /// <summary>
    /// Whether the log is yet to be read for records that were there when this was first asked: more may always come.
    /// </summary>
    private bool HadBefore((long First, long HighWatermark) unsorted)
    {
        _end = Math.Min(_end, unsorted.HighWatermark);
        return unsorted.First < _end;
    }
}
