using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Management;

/// <summary>What the management API logs.</summary>
internal static partial class ManagementLog
{
    [LoggerMessage(9140, LogLevel.Error, "The management API request {Route} failed unexpectedly")]
    public static partial void RequestFailed(this ILogger logger, Exception error, string? route);
}
