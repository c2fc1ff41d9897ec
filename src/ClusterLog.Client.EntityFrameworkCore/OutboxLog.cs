using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore;

internal static partial class OutboxLog
{
    public const string Category = "ClusterLog.Client.EntityFrameworkCore";

    [LoggerMessage(2700, LogLevel.Information, "Acquired the outbox lease of {Context}")]
    public static partial void LeaseAcquired(ILogger logger, string context);

    [LoggerMessage(2701, LogLevel.Warning, "Lost the outbox lease of {Context} to another instance")]
    public static partial void LeaseLost(ILogger logger, string context);

    [LoggerMessage(2702, LogLevel.Warning, "The outbox relay of {Context} failed and will retry")]
    public static partial void RelayFailed(ILogger logger, Exception error, string context);

    [LoggerMessage(2703, LogLevel.Warning, "Outbox records for topic {Topic} are not sent yet: {Reason}")]
    public static partial void SendRetrying(ILogger logger, string topic, string reason);

    [LoggerMessage(
        2704,
        LogLevel.Error,
        "{Count} outbox records for topic {Topic}, from row {Row}, were refused and block their keys: {Reason}")]
    public static partial void Refused(ILogger logger, int count, string topic, long row, string reason);

    [LoggerMessage(2705, LogLevel.Warning, "Could not release the outbox lease of {Context}; it will expire")]
    public static partial void ReleaseFailed(ILogger logger, Exception error, string context);

    [LoggerMessage(2720, LogLevel.Debug, "Skipped message {MessageId}, which {Consumer} has already handled")]
    public static partial void DuplicateSkipped(ILogger logger, string messageId, string consumer);

    [LoggerMessage(2721, LogLevel.Warning, "Could not delete the expired inbox rows of {Consumer}; will retry")]
    public static partial void CleanupFailed(ILogger logger, Exception error, string consumer);
}
