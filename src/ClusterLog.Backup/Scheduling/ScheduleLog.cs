using Microsoft.Extensions.Logging;

namespace ClusterLog.Backup.Scheduling;

/// <summary>What scheduled backups log.</summary>
internal static partial class ScheduleLog
{
    [LoggerMessage(9300, LogLevel.Information, "Starting the scheduled backup to {Location}")]
    public static partial void BackupStarting(this ILogger logger, string location);

    [LoggerMessage(9301, LogLevel.Information, "Scheduled backup {Id} complete: {SizeBytes} bytes, {NewBytes} new")]
    public static partial void BackupComplete(this ILogger logger, string id, long sizeBytes, long newBytes);

    [LoggerMessage(9302, LogLevel.Information, "Deleted {Count} old backups and freed {FreedBytes} bytes")]
    public static partial void BackupsPruned(this ILogger logger, int count, long freedBytes);

    [LoggerMessage(9303, LogLevel.Error,
        "The scheduled backup failed; the last successful one is {LastGood}. {Reason}")]
    public static partial void BackupFailed(this ILogger logger, string lastGood, string reason);

    [LoggerMessage(9304, LogLevel.Warning, "Scheduled backup: {Warning}")]
    public static partial void BackupWarning(this ILogger logger, string warning);
}
