using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Producing;

/// <summary>What producers log. Events 1100 to 1199.</summary>
internal static partial class ProducingLog
{
    [LoggerMessage(1100, LogLevel.Debug, "Retrying the send to {Partition} in {Pause}: {Reason}")]
    public static partial void Paused(ILogger logger, TopicPartition partition, TimeSpan pause, string reason);

    [LoggerMessage(1101, LogLevel.Warning, "A delivery callback for a record of {Partition} threw an exception.")]
    public static partial void HandlerFailed(ILogger logger, Exception error, TopicPartition partition);

    [LoggerMessage(1102, LogLevel.Critical,
        "The producer has stopped after an unexpected error; all its pending records fail.")]
    public static partial void LoopFailed(ILogger logger, Exception error);

    [LoggerMessage(1103, LogLevel.Warning, "Sending records to {Partition} uncompressed for {Pause}: {Reason}")]
    public static partial void CompressionRefused(ILogger logger, TopicPartition partition, TimeSpan pause, string reason);

    [LoggerMessage(
        1104, LogLevel.Warning,
        "Failed to deliver {Count} records to {Partition} that were enqueued without a callback: {Reason}")]
    public static partial void FailedUnheard(ILogger logger, int count, TopicPartition partition, string reason);

    [LoggerMessage(1150, LogLevel.Debug, "The transaction of '{TransactionalId}' was aborted: {Reason}")]
    public static partial void TransactionAborted(ILogger logger, string transactionalId, string reason);

    [LoggerMessage(1151, LogLevel.Warning, "Retrying a transaction: {Reason}")]
    public static partial void TransactionRetried(ILogger logger, string reason);
}
