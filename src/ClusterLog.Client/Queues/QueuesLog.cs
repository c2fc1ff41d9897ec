using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Queues;

/// <summary>What workers for subscriptions log. Events 1500 to 1599.</summary>
internal static partial class QueuesLog
{
    [LoggerMessage(1500, LogLevel.Debug,
        "Subscription {Subscription}: an attempt to settle records of {Partition} failed: {Reason}")]
    public static partial void NotSettled(ILogger logger, string subscription, TopicPartition partition, string reason);

    [LoggerMessage(1501, LogLevel.Debug,
        "Subscription {Subscription}: polling {Partition} and {Others} other partitions again in {Pause}: {Reason}")]
    public static partial void Paused(
        ILogger logger, string subscription, TopicPartition partition, int others, TimeSpan pause, string reason);

    [LoggerMessage(1502, LogLevel.Warning,
        "Subscription {Subscription}: lost the lease on offset {Offset} of {Partition} during processing; "
        + "the record may be redelivered.")]
    public static partial void LeaseLost(ILogger logger, string subscription, TopicPartition partition, long offset);

    [LoggerMessage(1503, LogLevel.Warning, "Subscription {Subscription}: the handler failed on offset {Offset} of {Partition}, which has failed {Failures} times before.")]
    public static partial void HandlerFailed(
        ILogger logger, Exception error, string subscription, TopicPartition partition, long offset, int failures);

    [LoggerMessage(1504, LogLevel.Warning,
        "Subscription {Subscription}: could not settle offset {Offset} of {Partition} ({Verb}), "
        + "so the record may be redelivered: {Reason}")]
    public static partial void Refused(
        ILogger logger, string subscription, TopicPartition partition, long offset, SettleVerb verb, string reason);

    [LoggerMessage(1520, LogLevel.Information,
        "Subscription {Subscription}: offset {Offset} of {Partition} may have crashed a worker; "
        + "processing it in isolation.")]
    public static partial void Isolated(ILogger logger, string subscription, TopicPartition partition, long offset);
}
