using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws;

internal static partial class AwsLog
{
    [LoggerMessage(EventId = 9200, Level = LogLevel.Error, Message = "The SQS or SNS request {RequestId} failed.")]
    public static partial void RequestFailed(this ILogger logger, string requestId, Exception error);

    // 9201 is retired.
}
