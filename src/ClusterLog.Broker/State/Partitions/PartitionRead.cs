using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>What a shard says to the read of one partition.</summary>
/// <param name="Entries">From memory; empty when there is nothing new, or when <paramref name="Cold"/> must be read.</param>
/// <param name="Cold">Not null when the records are on disk only: read there, off the shard.</param>
/// <param name="UpTo">The last committed entry: nothing beyond it may be shown.</param>
/// <param name="Held">Keeps the payloads of <paramref name="Entries"/> until it is disposed of.</param>
internal readonly record struct PartitionRead(
    ErrorCode Code,
    string Message,
    long HighWatermark,
    long FirstOffset,
    IReadOnlyList<LogEntry> Entries,
    LogReadView? Cold,
    LogIndex UpTo,
    PayloadHold? Held = null)
{
    /// <summary>The last stable offset.</summary>
    public long StableOffset { get; init; }

    /// <summary>The entries include aborted batches and markers, which this hides.</summary>
    public AbortedOffsets Aborted { get; init; }

    /// <summary>Not null when the records are only in the object store. <see cref="Cold"/> is null then.</summary>
    public RemoteManifest? Remote { get; init; }

    /// <summary>The broker to read from instead; 0 for none.</summary>
    public int Follower { get; init; }

    public static PartitionRead Failed(ErrorCode code, string message, long highWatermark = -1, long firstOffset = -1) =>
        new(code, message, highWatermark, firstOffset, [], null, LogIndex.Zero);
}
