using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Compaction;

internal static partial class CompactionLog
{
    [LoggerMessage(5500, LogLevel.Information,
        "Compacted {Partition} up to offset {Offset} in {Seconds:f1} s: closed segments went from {BytesBefore} to "
        + "{BytesAfter} bytes; removed {Superseded} superseded records and {Tombstones} tombstones")]
    public static partial void PartitionCompacted(
        this ILogger logger,
        PartitionInfo partition,
        long offset,
        long bytesBefore,
        long bytesAfter,
        long superseded,
        long tombstones,
        double seconds);

    [LoggerMessage(5507, LogLevel.Debug,
        "Removed finished records from {Partition}: closed segments went from {BytesBefore} to {BytesAfter} bytes")]
    public static partial void PartitionThinned(this ILogger logger, PartitionInfo partition, long bytesBefore, long bytesAfter);

    [LoggerMessage(5501, LogLevel.Warning, "Compaction of {Partition} is postponed: {Reason} Retrying in {Interval}.")]
    public static partial void CompactionPutOff(
        this ILogger logger, PartitionInfo partition, string reason, TimeSpan interval);

    [LoggerMessage(5502, LogLevel.Error, "Compaction failed and has stopped for all partitions. Restart this broker.")]
    public static partial void CompactionEnded(this ILogger logger, Exception exception);

    [LoggerMessage(5503, LogLevel.Warning, "Rebuilding the key index from the logs; no records are lost: {Reason}")]
    public static partial void KeyIndexRebuilt(this ILogger logger, string reason);

    [LoggerMessage(5508, LogLevel.Warning, "The key index failed and will be rebuilt from the logs in {Pause}. Key lookups wait until then.")]
    public static partial void KeyIndexFailed(this ILogger logger, TimeSpan pause, Exception exception);

    [LoggerMessage(5600, LogLevel.Error, "Tombstone cleanup failed and has stopped. Restart this broker.")]
    public static partial void HorizonEnded(this ILogger logger, Exception exception);

    [LoggerMessage(5601, LogLevel.Debug,
        "All replicas of {Partition} are compacted up to offset {Offset}; proposing it as the tombstone horizon")]
    public static partial void HorizonProposed(this ILogger logger, PartitionInfo partition, long? offset);

    [LoggerMessage(5602, LogLevel.Information,
        "The new replica of {Partition} starts with an empty log, because the previous replica's data may contain "
        + "deleted keys")]
    public static partial void HeadStartAbandoned(this ILogger logger, ReplicaId Replica, PartitionInfo partition);

    [LoggerMessage(5505, LogLevel.Warning, "Cannot save the key index; it will be rebuilt at the next start")]
    public static partial void KeyIndexNotSaved(this ILogger logger, Exception exception);

    // Event id 5506 is retired.
}
