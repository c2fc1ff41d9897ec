using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>Log messages of message ids: ids 5760 to 5769.</summary>
internal static partial class MessageIdsLog
{
    [LoggerMessage(5760, LogLevel.Warning,
        "Discarding the message id files; partitions will reload the ids from their logs: {Reason}")]
    public static partial void MessageIdsLost(this ILogger logger, string reason);
}
