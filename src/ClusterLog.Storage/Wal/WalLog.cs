using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Wal;

internal static partial class WalLog
{
    [LoggerMessage(3000, LogLevel.Warning, "Not enough disk space for the next WAL file; retrying every second")]
    public static partial void NoRoomForFile(ILogger logger, Exception error);

    [LoggerMessage(3001, LogLevel.Critical, "The WAL failed; nothing is written to it until the broker restarts")]
    public static partial void Failed(ILogger logger, Exception error);

    [LoggerMessage(3002, LogLevel.Warning, "Storage is full ({Reason}): new records are refused until there is space.")]
    public static partial void Full(ILogger logger, string reason);

    [LoggerMessage(
        3410,
        LogLevel.Warning,
        "The WAL's reserve is nearly used up: leases, acknowledgements and offset commits are refused too.")]
    public static partial void ReserveExhausted(ILogger logger);

    [LoggerMessage(3411, LogLevel.Warning, "The disk has no space left; deleting a spare WAL file to make some.")]
    public static partial void SpareReleased(ILogger logger);

    [LoggerMessage(3003, LogLevel.Information, "Disk space is available again; accepting new records")]
    public static partial void RoomAgain(ILogger logger);

    [LoggerMessage(3004, LogLevel.Warning,
        "WAL file {Path}: discarding the torn write at byte {Offset}, which was never acknowledged")]
    public static partial void TornTail(ILogger logger, string path, long offset);

    [LoggerMessage(3005, LogLevel.Information, "WAL file {Path}: {Blocks} commits read, up to sequence {Sequence}.")]
    public static partial void FileRead(ILogger logger, string path, int blocks, ulong sequence);

    [LoggerMessage(3400, LogLevel.Warning, "Cannot fsync the last WAL writes while closing storage")]
    public static partial void NotClosedCleanly(ILogger logger, Exception error);

    [LoggerMessage(3402, LogLevel.Warning,
        "{Path}: the file system cannot free parts of a file (hole punching). From now on all records are copied to "
        + "segments.")]
    public static partial void CannotGiveBack(ILogger logger, string path);

    [LoggerMessage(3401, LogLevel.Warning,
        "A power loss may have lost entries of {Partition} that were acknowledged before their fsync (term {Term})")]
    public static partial void MayHaveLost(ILogger logger, Raft.GroupId Group, string partition, Raft.Term term);
}
