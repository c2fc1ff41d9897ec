using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Sessions;

/// <summary>Log messages of broker sessions: ids 5230 to 5239.</summary>
internal static partial class SessionsLog
{
    [LoggerMessage(5230, LogLevel.Information,
        "Broker {Broker} {Reason}. Releasing the exclusive queues, consumers and unacknowledged messages of its "
        + "clients.")]
    public static partial void SessionEnded(this ILogger logger, int broker, string reason);

    [LoggerMessage(5231, LogLevel.Error, "This broker no longer detects the clients of dead brokers. Restart it.")]
    public static partial void SessionKeeperFailed(this ILogger logger, Exception exception);
}
