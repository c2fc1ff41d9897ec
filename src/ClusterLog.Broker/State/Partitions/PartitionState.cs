using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// All of a partition that follows from its committed entries, as of one of them. The records themselves are no part of
/// it: they stay in the log.
/// </summary>
/// <param name="HighWatermark">The offset after the last committed record.</param>
/// <param name="StartOffset">The oldest offset that has not been trimmed; at most <paramref name="HighWatermark"/>.</param>
/// <param name="Checksum">CRC32C over what identifies every batch applied, chained.</param>
/// <param name="SizeBytes">The bytes of all batches applied, as they were produced.</param>
/// <param name="Producers">The producers remembered, with their latest batches.</param>
/// <param name="Horizon">Up to where the marks of deleted keys may go.</param>
/// <param name="AssignedAt">The metadata entry as of which its group's members are led to where they are to be; zero for none.</param>
/// <param name="Durability">The last command that changed the durability; its entry is zero for none.</param>
/// <param name="Queues">What subscriptions have had of its records; null for none.</param>
/// <param name="DeliveriesFrom">See <see cref="Partition.DeliveriesFrom"/>.</param>
/// <param name="MessageIds">Where the message ids stand that count still; null for none.</param>
internal readonly record struct PartitionState(
    long HighWatermark,
    long StartOffset,
    uint Checksum,
    long SizeBytes,
    ProducerTable Producers,
    TombstoneHorizon Horizon = default,
    LogIndex AssignedAt = default,
    DurabilityCommand Durability = default,
    QueueTable? Queues = null,
    long DeliveriesFrom = long.MaxValue,
    MessageIdSpan? MessageIds = null)
{
    /// <summary>See <see cref="Partition.ExpiredTo"/>.</summary>
    public long ExpiredTo { get; init; }

    /// <summary>When records were appended; null if that is not tracked.</summary>
    public AppendTimes? AppendTimes { get; init; }

    /// <summary>Null if the partition has had none.</summary>
    public PartitionTransactions? Transactions { get; init; }

    /// <summary>Null before the first upload.</summary>
    public RemoteManifest? Remote { get; init; }

    /// <summary>Null unless a backup is running.</summary>
    public BackupHolds? Holds { get; init; }

    /// <summary>Null before the partition's <see cref="TrackEmptyCommand"/>.</summary>
    public EmptyOffsets? Empty { get; init; }

    /// <summary>Null unless the partition is or was a mirror.</summary>
    public MirrorProgress? Mirror { get; init; }

    public TermHistory? Terms { get; init; }

    /// <summary>Null before the partition's <see cref="TrackIdsCommand"/>.</summary>
    public StoredIds? Ids { get; init; }

    /// <summary>Null unless the partition is a parent of a growth.</summary>
    public GrowthFenceCommand? Fence { get; init; }
}
