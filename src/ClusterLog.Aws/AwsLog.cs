using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws;

internal static partial class AwsLog
{
    [LoggerMessage(EventId = 9200, Level = LogLevel.Error, Message = "The SQS or SNS request {RequestId} failed.")]
    public static partial void RequestFailed(this ILogger logger, string requestId, Exception error);

    [LoggerMessage(EventId = 9201, Level = LogLevel.Warning, Message = "Messages of {Topic} are dropped: queue {Queue} is missing, or its Policy or MaximumMessageSize rejects them.")]
    public static partial void MessagesDropped(this ILogger logger, string topic, string queue);
}
