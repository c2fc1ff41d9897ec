using ClusterLog.Broker.State.Metadata;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Log messages of queues: ids 5720 to 5739.</summary>
internal static partial class QueuesLog
{
    [LoggerMessage(5720, LogLevel.Warning, "Dead letter {Letter} of subscription {Subscription} from {Partition} does not get into topic {Topic}. It is tried again, and those behind it wait: {Reason}")]
    public static partial void LetterDelayed(
        this ILogger logger, long letter, string subscription, PartitionInfo partition, string topic, string reason, Exception? exception);

    [LoggerMessage(5721, LogLevel.Warning, "Subscription {Subscription} does not get on in {Partition} at offset {Offset}. It is tried again, and its workers wait: {Reason}")]
    public static partial void SortingDelayed(
        this ILogger logger, string subscription, PartitionInfo partition, long offset, string reason, Exception exception);

    [LoggerMessage(5722, LogLevel.Error, "Subscription {Subscription} gets records of {Partition} without regard to their keys, headers, priorities and times, since they cannot be read: {Problem}")]
    public static partial void RecordsUnreadable(this ILogger logger, string subscription, PartitionInfo partition, string problem);

    [LoggerMessage(5723, LogLevel.Warning, "{Path} cannot be used. No record is lost, but the log is read again for delayed ones, which may come late: {Reason}")]
    public static partial void TimetableLost(this ILogger logger, string path, string reason);

    [LoggerMessage(5730, LogLevel.Warning,
        "Offset {Offset} of {Partition} cannot be decoded or is too large to copy. Its dead letter of subscription {Subscription} holds its stored batch or only its position; see the header clusterlog.failed.content.")]
    public static partial void LetterSubstituted(this ILogger logger, long offset, PartitionInfo partition, string subscription);

    [LoggerMessage(5731, LogLevel.Information, "Removed {What} queue {Queue} after its timeout of {TimeoutMs} ms.")]
    public static partial void Reaped(this ILogger logger, string what, string queue, long timeoutMs);

    [LoggerMessage(5732, LogLevel.Error, "This broker no longer deletes idle and abandoned queues. Restart it.")]
    public static partial void ReaperFailed(this ILogger logger, Exception exception);
}
