using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage;

/// <summary>Log messages about a broker's data directories together: ids 3600 to 3649.</summary>
internal static partial class SetLog
{
    [LoggerMessage(3600, LogLevel.Error,
        "Cannot open the data directory {Directory}; continuing without it. Its replicas will be copied from other "
        + "brokers to the remaining directories.")]
    public static partial void NotOpened(ILogger logger, string directory, Exception reason);

    [LoggerMessage(3601, LogLevel.Warning,
        "The set of data directories changed: {Count} are open (missing ids: {Missing}), and the set's new id is "
        + "{SetId:x16}. Missing replicas will be copied from other brokers.")]
    public static partial void Changed(ILogger logger, int count, string missing, long setId);

    [LoggerMessage(3602, LogLevel.Warning,
        "Removing the outdated replica of {Partition} (incarnation {Incarnation}) from {Directory}: it was replaced in "
        + "{Home} while that directory was unavailable")]
    public static partial void Departed(
        ILogger logger, GroupId Group, string partition, string home, string directory, uint incarnation);

    [LoggerMessage(3603, LogLevel.Critical,
        "The data directory {Directory} has failed. Its replicas are stopped, and it is not used until the broker "
        + "restarts.")]
    public static partial void Failed(ILogger logger, string directory, Exception reason);

    [LoggerMessage(3604, LogLevel.Error,
        "Cannot start the replica of {Partition} until the broker restarts: no data directory is usable for it")]
    public static partial void NoHome(ILogger logger, GroupId Group, string partition);

    [LoggerMessage(3620, LogLevel.Information, "The data directory {Directory} uses portable I/O.")]
    public static partial void UsesPortableIo(ILogger logger, string directory);
}
