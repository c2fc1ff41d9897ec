using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Topology;

/// <summary>What declarations log.</summary>
internal static partial class TopologyLog
{
    [LoggerMessage(9160, LogLevel.Warning,
        "Ignoring '{Argument}' of AMQP {Kind} '{Name}': {Reason}. Further uses are not logged")]
    public static partial void ArgumentIgnored(
        this ILogger logger, string argument, string kind, string name, string reason);

    [LoggerMessage(9161, LogLevel.Warning, "Logged {Count} ignored AMQP arguments; further ones are not logged")]
    public static partial void TooManyArgumentsIgnored(this ILogger logger, int count);
}
