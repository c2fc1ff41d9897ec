using Microsoft.Extensions.Logging;

namespace ClusterLog.Gateways.Jobs;

/// <summary>What background jobs log.</summary>
internal static partial class JobLog
{
    [LoggerMessage(9000, LogLevel.Warning, "The background job for {Entry} failed and will be retried: {Reason}")]
    public static partial void JobFailed(this ILogger logger, string entry, string reason);
}
