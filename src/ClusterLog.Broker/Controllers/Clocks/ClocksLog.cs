using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>Log messages about clocks: ids 4120 to 4139.</summary>
internal static partial class ClocksLog
{
    [LoggerMessage(4120, LogLevel.Warning, "Time check: {Problem}")]
    public static partial void ClockProblem(this ILogger logger, string problem);

    [LoggerMessage(4121, LogLevel.Information, "The clock agrees with the cluster again")]
    public static partial void ClockRecovered(this ILogger logger);

    [LoggerMessage(4122, LogLevel.Error,
        "Clock comparison failed. Age limits and expiry are suspended until this broker restarts.")]
    public static partial void ClockMonitorFailed(this ILogger logger, Exception exception);
}
