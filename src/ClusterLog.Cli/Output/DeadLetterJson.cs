using System.Text.Json.Serialization;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>How many dead letters are left of a subscription.</summary>
internal sealed record DeadLetterJson(
    string Name,
    string Topic,
    long DeadLetters,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? OtherTopics);

/// <summary>The same of a consumer group, and how many redriven records wait for its members.</summary>
internal sealed record GroupDeadLetterJson(string Name, string Topic, long DeadLetters, long Unhandled);

/// <summary>How many records of a subscription wait for a dead-letter topic, and why.</summary>
internal sealed record ParkedLettersJson(string Name, long Records, string Problem);

/// <summary>What `dlq list` writes.</summary>
internal sealed record DeadLetterListJson(
    IReadOnlyList<DeadLetterJson> Subscriptions, IReadOnlyList<GroupDeadLetterJson> Groups)
{
    /// <summary>Left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ParkedLettersJson>? Parked { get; init; }

    /// <summary>Takes over what the client told.</summary>
    public static DeadLetterListJson From(
        IEnumerable<DeadLetterSummary> summaries,
        IEnumerable<GroupDeadLetterSummary> groups,
        IReadOnlyList<ParkedLettersJson> parked) => new(
        [.. summaries.Select(static one =>
            new DeadLetterJson(one.Subscription, one.Topic, one.Count, one.OtherTopics))],
        [.. groups.Select(static one => new GroupDeadLetterJson(one.Group, one.Topic, one.Count, one.Unhandled))])
        {
            Parked = parked.Count > 0 ? parked : null,
        };
}

/// <summary>What `dlq redrive` writes: how many records are to be worked on again, and how many are gone.</summary>
internal sealed record DeadLettersRedrivenJson(string Name, long Redriven, long Gone);

/// <summary>What `dlq purge` writes.</summary>
internal sealed record DeadLettersPurgedJson(string Name, long Purged);
