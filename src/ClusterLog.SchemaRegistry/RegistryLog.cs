using Microsoft.Extensions.Logging;

namespace ClusterLog.SchemaRegistry;

/// <summary>What the REST API logs.</summary>
internal static partial class RegistryLog
{
    [LoggerMessage(9400, LogLevel.Error, "The schema registry request {Route} failed unexpectedly")]
    public static partial void RequestFailed(this ILogger logger, Exception error, string? route);
}
