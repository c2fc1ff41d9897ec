using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Checkpoints;

internal static partial class CheckpointLog
{
    [LoggerMessage(3200, LogLevel.Warning,
        "The checkpoint of {Partition} at index {Index} is corrupt; using an older one")]
    public static partial void PassedOver(
        ILogger logger, Exception error, GroupId Group, string partition, LogIndex index);

    [LoggerMessage(3201, LogLevel.Information, "Deleted the entries of {Partition} up to index {Index}")]
    public static partial void StartMoved(ILogger logger, GroupId Group, string partition, LogIndex index);

    [LoggerMessage(3202, LogLevel.Warning,
        "Not enough disk space for the snapshot of {Partition} at index {Index}; retrying every second")]
    public static partial void NoRoomForSnapshot(
        ILogger logger, Exception error, GroupId Group, string partition, LogIndex index);
}
