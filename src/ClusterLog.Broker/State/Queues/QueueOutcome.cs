using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <summary>What one <see cref="QueueChange"/> came to.</summary>
/// <param name="Error">Why it changed nothing; else none.</param>
/// <param name="Leases">What a <see cref="LeaseChange"/> gave, by offset; else empty.</param>
/// <param name="Discarded">How many records a <see cref="DiscardChange"/> removed.</param>
internal readonly record struct QueueOutcome(ErrorCode Error, IReadOnlyList<QueueLease> Leases, long Discarded = 0)
{
    /// <summary>The result of a <see cref="PendingChange"/>.</summary>
    public PendingReceipt? Receipt { get; init; }

    /// <summary>The result of a <see cref="Rescheduling.DelayChange"/>.</summary>
    public DelayOutcome Delay { get; init; }
}
