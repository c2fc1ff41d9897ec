using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Groups;

/// <summary>What members of groups log. Events 1300 to 1399.</summary>
internal static partial class GroupsLog
{
    // The format "0;none" prints -1, which means that nothing is committed, as "none".
    [LoggerMessage(1300, LogLevel.Information,
        "Group {Group}: assigned {Partition} at epoch {Epoch} (committed offset: {Offset:0;none}).")]
    public static partial void Assigned(ILogger logger, string group, TopicPartition partition, long epoch, long offset);

    [LoggerMessage(1301, LogLevel.Information,
        "Group {Group}: released {Partition} (committed offset: {Offset:0;none}).")]
    public static partial void Revoked(ILogger logger, string group, TopicPartition partition, long offset);

    [LoggerMessage(1302, LogLevel.Warning,
        "Group {Group}: lost {Partition} (committed offset: {Offset:0;none}), "
        + "so uncommitted records may be processed again. {Reason}")]
    public static partial void Lost(ILogger logger, string group, TopicPartition partition, string reason, long offset);

    [LoggerMessage(1303, LogLevel.Warning, "Group {Group}: the session of member {Member} ended; rejoining. {Reason}")]
    public static partial void SessionEnded(ILogger logger, string group, string member, string reason);

    [LoggerMessage(1304, LogLevel.Debug, "Group {Group}: retrying a request to the coordinator: {Reason}")]
    public static partial void Paused(ILogger logger, string group, string reason);

    [LoggerMessage(1305, LogLevel.Warning, "Group {Group}: an attempt to commit offsets failed: {Reason}")]
    public static partial void NotCommitted(ILogger logger, string group, string reason);

    [LoggerMessage(1306, LogLevel.Warning,
        "Group {Group}: member {Member} could not leave; its partitions are released when its session expires: "
        + "{Reason}")]
    public static partial void NotLeft(ILogger logger, string group, string member, string reason);

    [LoggerMessage(1307, LogLevel.Warning,
        "Group {Group}: the handler failed on offset {Offset} of {Partition}, attempt {Attempt}; retrying in {Pause}.")]
    public static partial void HandlerFailed(
        ILogger logger, Exception error, string group, TopicPartition partition, long offset, int attempt, TimeSpan pause);

    [LoggerMessage(1308, LogLevel.Warning,
        "Group {Group}: topic '{Topic}' does not exist; waiting for it to be created.")]
    public static partial void TopicMissing(ILogger logger, string group, string topic);

    [LoggerMessage(1309, LogLevel.Warning,
        "Group {Group}: redriven records wait in '{Queue}', because this member cannot take them now: {Reason}")]
    public static partial void RedriveDelayed(ILogger logger, string group, string queue, string reason);

    [LoggerMessage(1330, LogLevel.Warning,
        "Group {Group}: offset {Offset} of {Partition} is still being processed after {Age}. Nothing past it can be committed.")]
    public static partial void Stalled(ILogger logger, string group, TopicPartition partition, long offset, TimeSpan age);

    [LoggerMessage(1331, LogLevel.Warning, "Group {Group}: processing offset {Offset} of {Partition} timed out after {Timeout}.")]
    public static partial void TimedOut(ILogger logger, string group, TopicPartition partition, long offset, TimeSpan? timeout);

    [LoggerMessage(1332, LogLevel.Error,
        "Group {Group}: the handler of offset {Offset} of {Partition} ignores cancellation. It is abandoned, and may still be running.")]
    public static partial void Abandoned(ILogger logger, string group, TopicPartition partition, long offset);
}
