using System.Text.Json.Serialization;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>How many dead letters are left of a subscription.</summary>
internal sealed record DeadLetterJson(
    string Name,
    string Topic,
    long DeadLetters,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? OtherTopics);

/// <summary>What `dlq list` writes.</summary>
internal sealed record DeadLetterListJson(IReadOnlyList<DeadLetterJson> Subscriptions)
{
    /// <summary>Takes over what the client told.</summary>
    public static DeadLetterListJson From(IEnumerable<DeadLetterSummary> summaries) =>
        new([.. summaries.Select(
            static one => new DeadLetterJson(one.Subscription, one.Topic, one.Count, one.OtherTopics))]);
}

/// <summary>What `dlq redrive` writes: how many records are to be worked on again, and how many are gone.</summary>
internal sealed record DeadLettersRedrivenJson(string Name, long Redriven, long Gone);

/// <summary>What `dlq purge` writes.</summary>
internal sealed record DeadLettersPurgedJson(string Name, long Purged);
