using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Broker.State.Transactions;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>What is to be read of a partition for one of its queues, and by which rules.</summary>
/// <param name="Partition">The partition, which is led here.</param>
/// <param name="Subscription">Whose queue it is.</param>
/// <param name="Backlog">Who wants to know. To be touched on the partition's shard only.</param>
/// <param name="Gap">What it wants to know.</param>
internal sealed record SortTask(PartitionInfo Partition, SubscriptionInfo Subscription, Backlog Backlog, BacklogGap Gap)
{
    /// <summary>No record below this offset says how it is to be delivered.</summary>
    public long PlainEnd { get; init; }

    /// <summary>The average size of the partition's records; 0 if unknown.</summary>
    public long RecordBytes { get; init; }

    /// <summary>Which records are to be spilled; null for none.</summary>
    public SpillRule? Spill { get; init; }

    /// <summary>These records are passed over.</summary>
    public AbortedOffsets Aborted { get; init; }
}
