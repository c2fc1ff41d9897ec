using System.Text.Json.Serialization;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

internal sealed record QueueListJson(IReadOnlyList<QueueSummaryJson> Queues);

internal sealed record QueueSummaryJson(
    string Name,
    string VirtualHost,
    string StoredName,
    string Protocol,
    string Topic,
    long Ready,
    long Delayed,
    long Retrying,
    long InFlight,
    long? DeadLetters,
    int Consumers,
    IReadOnlyList<string> Unanswered,
    bool IsPaused)
{
    /// <summary>By how many records the ready and delayed ones may be miscounted. Left out if they are exact.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Uninspected { get; init; }

    /// <summary>Left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Parked { get; init; }

    /// <summary>Left out unless the queue's topic is a mirror.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MirrorLink { get; init; }

    public static QueueSummaryJson From(QueueSummary queue) => new(
        queue.Name,
        queue.VirtualHost,
        queue.StoredName,
        queue.Protocol.ToString().ToLowerInvariant(),
        queue.Topic,
        queue.Depth.Ready,
        queue.Depth.Delayed,
        queue.Depth.Retrying,
        queue.Depth.InFlight,
        queue.DeadLetters,
        queue.Depth.Consumers,
        [.. queue.Unanswered.Select(static partition => partition.ToString())],
        queue.IsPaused)
    {
        Uninspected = queue.Depth.Uninspected,
        Parked = queue.Depth.Parked,
    };
}
