namespace ClusterLog.Client;

/// <summary>How many dead letters of a subscription are left; see <see cref="Admin.ListDeadLettersAsync"/>.</summary>
/// <param name="Subscription">The subscription's name.</param>
/// <param name="Topic">
/// The topic of its dead letters; the first by name, if they wait in several queues behind an exchange.
/// </param>
/// <param name="Count">How many were neither redriven, purged nor consumed from their queue.</param>
public sealed record DeadLetterSummary(string Subscription, string Topic, long Count)
{
    /// <summary>The further queues that hold some of them; null if there are none.</summary>
    internal IReadOnlyList<string>? OtherTopics { get; init; }
}
