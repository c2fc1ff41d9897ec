using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Log messages about topics' settings that change while they are in use: ids 5950 to 5979.</summary>
internal static partial class SettingsLog
{
    [LoggerMessage(5950, LogLevel.Information, "Group {Group} has the durability of metadata entry {At}: its log says so, on the disks of a majority")]
    public static partial void DurabilityReported(ILogger logger, GroupId group, LogIndex at);

    [LoggerMessage(5951, LogLevel.Warning, "Reporting that group {Group} has the durability of metadata entry {At} failed, and is tried again: {Reason}")]
    public static partial void DurabilityReportRetried(ILogger logger, GroupId group, LogIndex at, string reason);
}
