using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Producers;

/// <summary>Log messages about remembered producers: ids 5960 to 5964.</summary>
internal static partial class ProducersLog
{
    [LoggerMessage(
        5960,
        LogLevel.Warning,
        "Partitions remember {Producers} producers, which exceeds Limits.ProducerBytesMax of {Bytes} bytes; "
        + "evicting those that stay idle for {Minutes} minutes")]
    public static partial void ProducersAboveBudget(this ILogger logger, long producers, long bytes, double minutes);

    [LoggerMessage(5961, LogLevel.Error, "Evicting idle producers failed, and stops until the broker restarts")]
    public static partial void ProducerEvictorFailed(this ILogger logger, Exception exception);
}
