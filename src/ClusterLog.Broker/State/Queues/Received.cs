using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>What a partition says to a receive.</summary>
/// <param name="Code">Why nothing could be leased; else none.</param>
/// <param name="Message">The same in words.</param>
/// <param name="Leases">What was leased, by offset; empty where nothing was ready.</param>
/// <param name="NextDueAt">
/// Where nothing was: when to look again, in Unix milliseconds, unless the waiter is woken before;
/// <see cref="long.MaxValue"/> for never, and the past for at once.
/// </param>
internal sealed record Received(ErrorCode Code, string Message, IReadOnlyList<QueueLease> Leases, long NextDueAt)
{
    /// <summary>
    /// Where there may be something all the same, since the log is being read for it: from where on, and one past
    /// its last record.
    /// </summary>
    public (long First, long HighWatermark)? Unsorted { get; init; }

    /// <summary>Nothing was leased, but see <see cref="PartitionQueues.HasUndelivered"/>.</summary>
    public bool HasUndelivered { get; init; }

    /// <inheritdoc cref="PartitionQueues.AwaitsRelatives"/>
    public bool AwaitsRelatives { get; init; }

    /// <summary>The picked records were discarded before they could be leased, and others are ready.</summary>
    public bool LostPicks { get; init; }

    /// <summary>
    /// Set if nothing was leased because more urgent records may come: the partition's high watermark.
    /// </summary>
    public long? AwaitedEnd { get; init; }

    /// <summary>Who leads the partition, where another replica does and that is known.</summary>
    public (ReplicaId Replica, Term Term) Leader { get; init; }

    public LeaseExpiry Expiry { get; init; }
}
