using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>Log messages about who is to lead what: ids 5900 to 5939.</summary>
internal static partial class BalancingLog
{
    [LoggerMessage(5900, LogLevel.Information, "Partitions that each broker should lead: {Shares}")]
    public static partial void LeadersPlanned(this ILogger logger, string Counts, string shares);

    [LoggerMessage(5901, LogLevel.Error, "Leader balancing failed and has stopped. Restart this broker.")]
    public static partial void BalancingEnded(this ILogger logger, Exception exception);

    [LoggerMessage(5902, LogLevel.Information, "This broker {Reason}")]
    public static partial void LeadsNothing(this ILogger logger, string reason);
}
