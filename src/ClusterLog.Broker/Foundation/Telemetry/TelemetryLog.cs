using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>Log messages of metrics: ids 5990 to 5999.</summary>
internal static partial class TelemetryLog
{
    [LoggerMessage(5990, LogLevel.Warning, "Sizes of topics and lags of groups could not be found out for the metrics")]
    public static partial void SurveyFailed(this ILogger logger, Exception error);
}
