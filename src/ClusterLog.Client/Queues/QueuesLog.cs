using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Queues;

/// <summary>What workers for subscriptions log. Events 1500 to 1599.</summary>
internal static partial class QueuesLog
{
    [LoggerMessage(1500, LogLevel.Debug, "Subscription {Subscription}: records of {Partition} are not settled now, and will be later: {Reason}")]
    public static partial void NotSettled(ILogger logger, string subscription, TopicPartition partition, string reason);

    [LoggerMessage(1501, LogLevel.Debug, "Subscription {Subscription}: {Partition} and {Others} others are asked for records again after {Pause}: {Reason}")]
    public static partial void Paused(
        ILogger logger, string subscription, TopicPartition partition, int others, TimeSpan pause, string reason);

    [LoggerMessage(1502, LogLevel.Warning, "Subscription {Subscription}: the lease of offset {Offset} of {Partition} is lost while the record is worked on; another worker may get it.")]
    public static partial void LeaseLost(ILogger logger, string subscription, TopicPartition partition, long offset);

    [LoggerMessage(1503, LogLevel.Warning, "Subscription {Subscription}: the handler failed on offset {Offset} of {Partition}, which has failed {Failures} times before.")]
    public static partial void HandlerFailed(
        ILogger logger, Exception error, string subscription, TopicPartition partition, long offset, int failures);

    [LoggerMessage(1504, LogLevel.Warning, "Subscription {Subscription}: what has become of offset {Offset} of {Partition} was not taken ({Verb}); it may come again: {Reason}")]
    public static partial void Refused(
        ILogger logger, string subscription, TopicPartition partition, long offset, SettleVerb verb, string reason);

    [LoggerMessage(1520, LogLevel.Information,
        "Subscription {Subscription}: offset {Offset} of {Partition} may have crashed a worker, and is handled alone.")]
    public static partial void Isolated(ILogger logger, string subscription, TopicPartition partition, long offset);
}
