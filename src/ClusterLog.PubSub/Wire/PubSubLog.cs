using Microsoft.Extensions.Logging;

namespace ClusterLog.PubSub.Wire;

internal static partial class PubSubLog
{
    [LoggerMessage(EventId = 9650, Level = LogLevel.Error, Message = "The Google Pub/Sub call {Method} failed.")]
    public static partial void CallFailed(this ILogger logger, string method, Exception error);
}
