using Microsoft.Extensions.Logging;

namespace ClusterLog.Features.Forwarding;

internal static partial class DelayLog
{
    [LoggerMessage(
        4945,
        LogLevel.Warning,
        "Cannot create topic {Topic}: {Reason} Without it, an exchange routes delayed messages when they are "
        + "published, and an SNS topic deduplicates in each queue.")]
    public static partial void RouteTopicRefused(this ILogger logger, string topic, string reason);

    [LoggerMessage(4946, LogLevel.Warning, "Delayed messages in {Topic} are due, and will be retried: {Reason}")]
    public static partial void DueMessagesWait(this ILogger logger, string topic, string reason);

    [LoggerMessage(4947, LogLevel.Error, "This broker no longer routes delayed messages. Restart it.")]
    public static partial void DelayForwarderFailed(this ILogger logger, Exception exception);
}
