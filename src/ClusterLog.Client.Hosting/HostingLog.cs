using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(2500, LogLevel.Warning, "The {Service} cannot reach the cluster and will retry: {Reason}")]
    public static partial void Retrying(ILogger logger, string service, string reason);
}
