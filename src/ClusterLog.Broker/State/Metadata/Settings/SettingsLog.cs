using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Log messages about topics' settings that change while they are in use: ids 5950 to 5979.</summary>
internal static partial class SettingsLog
{
    [LoggerMessage(5950, LogLevel.Information,
        "The durability change in metadata entry {At} is in effect for {Partition}: a majority of its replicas has "
        + "fsynced it")]
    public static partial void DurabilityReported(ILogger logger, GroupId Group, string partition, LogIndex at);

    [LoggerMessage(5951, LogLevel.Warning,
        "Cannot report that {Partition} applied the durability change in metadata entry {At}; retrying: {Reason}")]
    public static partial void DurabilityReportRetried(
        ILogger logger, GroupId Group, string partition, LogIndex at, string reason);
}
