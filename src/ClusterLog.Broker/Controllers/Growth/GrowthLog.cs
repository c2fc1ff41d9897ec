using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Log messages about growing topics: ids 5965 to 5969.</summary>
internal static partial class GrowthLog
{
    [LoggerMessage(
        5965,
        LogLevel.Warning,
        "After {Seconds} s, producers still write to {Topic}/{Partition} by the earlier partition count. "
        + "Opening its new partitions anyway; these producers' keys may be processed out of order")]
    public static partial void SplitOverdue(this ILogger logger, string topic, int partition, long seconds);

    [LoggerMessage(5966, LogLevel.Information, "Opening new partitions of {Topic} failed, and is retried: {Reason}")]
    public static partial void SplitRetried(this ILogger logger, string topic, string reason);

    [LoggerMessage(5968, LogLevel.Information, "Topic {Topic} grows to {Partitions} partitions")]
    public static partial void TopicGrows(this ILogger logger, string topic, int partitions);

    [LoggerMessage(5967, LogLevel.Error, "Growing topics failed, and stops until the broker restarts")]
    public static partial void SplitDriverFailed(this ILogger logger, Exception exception);
}
