using Microsoft.Extensions.Logging;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Log messages about dead letters: ids 4940 to 4949. They replace the AMQP gateway's retired id 9102.
/// </summary>
internal static partial class LettersLog
{
    [LoggerMessage(
        4940,
        LogLevel.Warning,
        "Dead letters of AMQP queue '{Queue}' in vhost '{VirtualHost}' cannot be forwarded. "
            + "They are kept and retried. {Reason}")]
    public static partial void LettersNotForwarded(
        this ILogger logger, string queue, string virtualHost, string reason);

    [LoggerMessage(4941, LogLevel.Error, "This broker no longer maintains its dead-letter queues. Restart it.")]
    public static partial void LetterSweeperFailed(this ILogger logger, Exception exception);
}
