using ClusterLog.Client.Connections;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Metadata;

/// <summary>What is logged of the cluster's metadata. Events 1400 to 1499.</summary>
internal static partial class MetadataLog
{
    [LoggerMessage(1400, LogLevel.Debug, "Watching broker {Address} for metadata changes.")]
    public static partial void Watching(ILogger logger, BrokerAddress address);

    [LoggerMessage(1401, LogLevel.Debug, "Retrying the metadata watch in {Pause}: {Reason}")]
    public static partial void Paused(ILogger logger, TimeSpan pause, string reason);

    [LoggerMessage(1402, LogLevel.Error, "The metadata watch has stopped. Metadata is now refreshed only on demand.")]
    public static partial void Failed(ILogger logger, Exception error);
}
