namespace ClusterLog.Client;

/// <summary>How many dead letters of a subscription are left; see <see cref="Admin.ListDeadLettersAsync"/>.</summary>
/// <param name="Subscription">The subscription's name.</param>
/// <param name="Topic">
/// The dead-letter topic; the first by name if the dead letters are in several queues behind an exchange.
/// </param>
/// <param name="Count">
/// The number of dead letters that have not been redriven, purged or consumed from their queue.
/// </param>
public sealed record DeadLetterSummary(string Subscription, string Topic, long Count)
{
    /// <summary>The further queues that hold some of them; null if there are none.</summary>
    internal IReadOnlyList<string>? OtherTopics { get; init; }
}
