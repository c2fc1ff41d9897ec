using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Consuming;

/// <summary>What consumers log. Events 1200 to 1299.</summary>
internal static partial class ConsumingLog
{
    [LoggerMessage(1200, LogLevel.Debug, "Retrying the fetch from {Partition} in {Pause}: {Reason}")]
    public static partial void Paused(ILogger logger, TopicPartition partition, TimeSpan pause, string reason);

    [LoggerMessage(1201, LogLevel.Warning,
        "Offset {Offset} of {Partition} is out of range; resuming at offset {Position}, skipping {Skipped} records.")]
    public static partial void Reset(
        ILogger logger, TopicPartition partition, long offset, long position, long skipped);

    [LoggerMessage(1202, LogLevel.Warning,
        "{Partition} waits for {Parent} to reach offset {Offset}, because its keys were there before the topic grew.")]
    public static partial void WaitsForParent(
        ILogger logger, TopicPartition partition, TopicPartition parent, long offset);
}
