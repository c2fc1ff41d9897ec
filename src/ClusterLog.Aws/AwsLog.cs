using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws;

internal static partial class AwsLog
{
    [LoggerMessage(EventId = 9200, Level = LogLevel.Error, Message = "The AWS request {RequestId} failed.")]
    public static partial void RequestFailed(this ILogger logger, string requestId, Exception error);

    // 9201 is retired.

    [LoggerMessage(
        EventId = 9202,
        Level = LogLevel.Warning,
        Message = "Cannot publish SNS signing certificate {Id}, so only this broker serves it: {Reason}")]
    public static partial void CertificateNotPublished(this ILogger logger, string id, string reason);
}
