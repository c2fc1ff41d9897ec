using Microsoft.Extensions.Logging;

namespace ClusterLog.Web.Api;

internal static partial class ApiLog
{
    [LoggerMessage(EventId = 8000, Level = LogLevel.Error, Message = "The HTTP request to {Route} failed.")]
    public static partial void RequestFailed(this ILogger logger, string? route, Exception error);
}
