using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(2500, LogLevel.Warning, "The {Service} cannot reach the cluster and will retry: {Reason}")]
    public static partial void Retrying(ILogger logger, string service, string reason);

    [LoggerMessage(2502, LogLevel.Warning, "Offset {Offset} of {Partition} failed, and was copied to {Topic}")]
    public static partial void DeadLettered(
        ILogger logger, Exception error, Offset offset, TopicPartition partition, string topic);

    [LoggerMessage(
        2503, LogLevel.Error, "{Partition} waits until its dead letter can be written to {Topic}: {Reason}")]
    public static partial void LetterDelayed(ILogger logger, TopicPartition partition, string topic, string reason);

    [LoggerMessage(2504, LogLevel.Information, "Group {Group} skips messages of type {Type}, first seen in {Topic}")]
    public static partial void Skipping(ILogger logger, string group, string type, string topic);

    [LoggerMessage(2505, LogLevel.Warning, "The settings under {Section} are unused, because nothing here handles it")]
    public static partial void UnusedSection(ILogger logger, string section);

    [LoggerMessage(
        2510,
        LogLevel.Warning,
        "The transaction of '{Id}' did not end within {Timeout}; aborting it unless its commit has been sent")]
    public static partial void TransactionAbandoned(ILogger logger, string id, TimeSpan timeout);

    [LoggerMessage(
        2511,
        LogLevel.Warning,
        "Another producer took over transactional id '{Id}'; continuing as '{Replacement}'. "
        + "Check that no two instances have the same InstanceName")]
    public static partial void ProducerFenced(ILogger logger, string id, string replacement);
}
