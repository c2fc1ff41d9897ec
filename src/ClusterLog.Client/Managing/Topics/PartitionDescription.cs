using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A partition, with its replicas and offset range.</summary>
/// <param name="Partition">Its number, from 0.</param>
/// <param name="Leader">The broker that leads it; null if it has no leader now.</param>
/// <param name="LeaderTerm">The Raft term of that leader.</param>
/// <param name="Replicas">The brokers that hold it.</param>
/// <param name="EarliestOffset">The offset of its first record; null if it could not be queried.</param>
/// <param name="LatestOffset">The offset after its last committed record; null if it could not be queried.</param>
public sealed record PartitionDescription(
    int Partition,
    BrokerId? Leader,
    long LeaderTerm,
    IReadOnlyList<BrokerId> Replicas,
    Offset? EarliestOffset,
    Offset? LatestOffset)
{
    /// <summary>
    /// How many records it holds, without transaction markers and aborted records. Records that compaction has removed
    /// still count. Null if the offsets are not known.
    /// </summary>
    public long? Records => CountedRecords ?? LatestOffset?.Value - EarliestOffset?.Value;

    /// <summary>
    /// The size of the leader's log in bytes, without indexes. Deleted records count until their segment is removed.
    /// Null if the leader did not answer or is too old to report it.
    /// </summary>
    public long? LocalBytes { get; init; }

    /// <summary>
    /// The bytes in the object store, including those that are also still local. Null like <see cref="LocalBytes"/>.
    /// </summary>
    public long? TieredBytes { get; init; }

    /// <summary>The records as the leader counted them; null if the leader is too old to count.</summary>
    internal long? CountedRecords { get; init; }
}
