using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>Log messages of routes: ids 4950 to 4959.</summary>
internal static partial class RouteLog
{
    [LoggerMessage(4950, LogLevel.Warning, "Messages from {Source} are not delivered to {Destination}: {Reason}")]
    public static partial void CopiesDropped(this ILogger logger, string source, string destination, string reason);
}
