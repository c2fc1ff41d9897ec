using System.Text.Json.Serialization;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>
/// A subscription, as `subscription create`, `list` and `describe` write it. Its own figures are the sums of those of its partitions;
/// of ages the largest.
/// </summary>
internal sealed record SubscriptionJson(
    string Name,
    string Topic,
    IReadOnlyDictionary<string, string> Config,
    long Ready,
    long Delayed,
    long InFlight,
    long Waiting,
    long Dead,
    long Parked,
    long? DeadLetters,
    double? OldestSeconds,
    SubscriptionActivityJson LastMinute,
    IReadOnlyList<SubscriptionPartitionJson> Partitions,
    IReadOnlyList<string> Unanswered)
{
    /// <summary>By how many records the ready and delayed ones may be miscounted. Left out if they are exact.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Uninspected { get; init; }

    /// <summary>The name that `queue count` uses. Released scripts read <see cref="Waiting"/>.</summary>
    public long Retrying => Waiting;

    /// <inheritdoc cref="SubscriptionDescription.DeadLetterProblem"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DeadLetterProblem { get; init; }

    /// <summary>Takes over what the client told.</summary>
    public static SubscriptionJson From(SubscriptionDescription subscription) => new(
        subscription.Name,
        subscription.Topic,
        new Dictionary<string, string>(subscription.Settings),
        subscription.Partitions.Sum(static one => one.Ready),
        subscription.Partitions.Sum(static one => one.Delayed),
        subscription.Partitions.Sum(static one => one.InFlight),
        subscription.Partitions.Sum(static one => one.Waiting),
        subscription.Partitions.Sum(static one => one.Dead),
        subscription.Partitions.Sum(static one => one.Parked),
        subscription.DeadLetters,
        subscription.Partitions.Max(static one => one.TimeLag)?.TotalSeconds,
        SubscriptionActivityJson.From(SubscriptionText.LastMinute(subscription.Partitions)),
        [
            .. subscription.Partitions.Select(static one => new SubscriptionPartitionJson(
                one.Topic,
                one.Partition,
                one.LowWatermark.Value,
                one.Next.Value,
                one.HighWatermark.Value,
                one.Ready,
                one.Delayed,
                one.InFlight,
                one.Waiting,
                one.Dead,
                one.Parked,
                one.TimeLag?.TotalSeconds,
                ParentWaitJson.From(one.Wait),
                one.WaitsPerKey)),
        ],
        [.. subscription.Unanswered.Select(static partition => partition.ToString())])
    {
        DeadLetterProblem = subscription.DeadLetterProblem,
        Uninspected = subscription.Partitions.Sum(static partition => partition.Uninspected),
    };
}

/// <summary>How far a subscription is in a partition.</summary>
internal sealed record SubscriptionPartitionJson(
    string Topic,
    int Partition,
    long LowWatermark,
    long Next,
    long HighWatermark,
    long Ready,
    long Delayed,
    long InFlight,
    long Waiting,
    long Dead,
    long Parked,
    double? OldestSeconds,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ParentWaitJson? Wait,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool WaitsPerKey)
{
    /// <inheritdoc cref="SubscriptionJson.Retrying"/>
    public long Retrying => Waiting;
}

/// <summary>What has become of a subscription's records in the last minute.</summary>
internal sealed record SubscriptionActivityJson(
    long? Produced, long Delivered, long Redelivered, long Acked, long Failed, double? ProcessingSeconds)
{
    /// <summary>Takes over what the client told.</summary>
    public static SubscriptionActivityJson From(SubscriptionActivity activity) => new(
        activity.Produced,
        activity.Delivered,
        activity.Redelivered,
        activity.Acked,
        activity.Failed,
        activity.ProcessingTime?.TotalSeconds);
}

/// <summary>What `subscription seek` writes: from where on the records of each partition are new to it.</summary>
internal sealed record SubscriptionSoughtJson(string Name, IReadOnlyList<SoughtPartitionJson> Partitions)
{
    /// <summary>Takes over what the client told.</summary>
    public static SubscriptionSoughtJson From(string name, IEnumerable<PartitionOffset> places) =>
        new(name, [.. places.Select(static one => new SoughtPartitionJson(one.Partition.Topic, one.Partition.Partition, one.Offset!.Value.Value))]);
}

/// <summary>One of these partitions.</summary>
internal sealed record SoughtPartitionJson(string Topic, int Partition, long Next);

/// <summary>All subscriptions, as `subscription list` writes them.</summary>
internal sealed record SubscriptionListJson(IReadOnlyList<SubscriptionJson> Subscriptions);

/// <summary>What `subscription alter` writes: all settings, as they are now.</summary>
internal sealed record SubscriptionAlteredJson(string Name, IReadOnlyDictionary<string, string> Config);

/// <summary>What `subscription delete` writes.</summary>
internal sealed record SubscriptionDeletedJson(string? Deleted);
