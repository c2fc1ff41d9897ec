using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Foundation.Features;

/// <summary>Log messages about feature levels: ids 5980 to 5989.</summary>
internal static partial class FeaturesLog
{
    [LoggerMessage(5980, LogLevel.Information,
        "All brokers support feature level {Level}; the cluster was permanently raised to it from {Before}")]
    public static partial void LevelRaised(this ILogger logger, int level, int before);
}
