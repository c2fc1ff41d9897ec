using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Log messages of consumer groups: ids 5700 to 5719.</summary>
internal static partial class GroupsLog
{
    [LoggerMessage(5700, LogLevel.Information,
        "Group {Group}: the sessions of {Count} members expired; reassigning their partitions: {Members}")]
    public static partial void SessionsEnded(this ILogger logger, string group, int count, string members);

    [LoggerMessage(5701, LogLevel.Information, "Deleted group {Group} and its offsets: it was unused for {Retention}")]
    public static partial void GroupForgotten(this ILogger logger, string group, TimeSpan retention);

    [LoggerMessage(5702, LogLevel.Warning,
        "Group {Group} does not consume {Topics} of its subscribed topics: it is limited to {Partitions} partitions "
        + "(by Groups.OffsetsMax and its coordinator's capacity) and an assignment of {Bytes} bytes")]
    public static partial void TopicsLeftOut(this ILogger logger, string group, int topics, int partitions, long bytes);

    [LoggerMessage(5703, LogLevel.Information,
        "The cluster has {Coordinators} consumer group coordinators with {Replicas} replicas each")]
    public static partial void CoordinatorsMade(this ILogger logger, int coordinators, int replicas);

    [LoggerMessage(
        5704,
        LogLevel.Information,
        "Group {Group}: removing {Count} Kafka members because a subscribed topic was re-created; they will rejoin")]
    public static partial void MembersFenced(this ILogger logger, string group, int count);
}
