using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Describes a subscription: a named work queue over one or more topics, whose records are shared among its workers.
/// </summary>
/// <param name="Name">The name.</param>
/// <param name="Topic">The topic's name, or the pattern that describes its topics.</param>
/// <param name="Settings">All settings by name, in the order defined by <see cref="SubscriptionSetting"/>.</param>
/// <param name="Partitions">The progress in each partition, ordered by topic and partition.</param>
public sealed record SubscriptionDescription(
    string Name,
    string Topic,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<SubscriptionProgress> Partitions)
{
    /// <summary>The partitions whose leaders did not answer; they are omitted from <see cref="Partitions"/>.</summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];

    /// <summary>
    /// The number of dead letters that have not been redriven, purged or consumed from their queue. Null if a
    /// partition's leader did not answer.
    /// </summary>
    public long? DeadLetters { get; init; }

    /// <summary>
    /// Why dead records are parked instead of being dead-lettered, and the command that moves them on. Null if none
    /// are. Both <see cref="SubscriptionProgress.Dead"/> and <see cref="SubscriptionProgress.Parked"/> count them.
    /// </summary>
    public string? DeadLetterProblem { get; init; }

    /// <summary>Whether delivery is paused; see <see cref="SubscriptionSetting.Paused"/>.</summary>
    public bool IsPaused => Settings.Any(static setting => setting is (SubscriptionSetting.Paused, "true"));

    /// <summary>The connected consumers of all protocols. Brokers count them only for a list.</summary>
    internal int Consumers { get; init; }

    /// <summary>The topic that its settings name for dead letters; null for none.</summary>
    internal string? DeadLetterTopic => DeadLetterQueue.TopicOf(Settings);

    /// <summary>Where they wait, with the leaders' counts. Empty below feature level 22.</summary>
    internal IReadOnlyList<LetterPlace> LetterPlaces { get; init; } = [];

    /// <summary>
    /// The topics that hold them, by name. Without letters, the first that can; a buffer only if there is no other.
    /// </summary>
    internal IReadOnlyList<string> LetterTopics =>
        FindLetterTopics(static place => place.Count > 0) is [_, ..] holding ? holding
        : FindLetterTopics(static place => !place.IsBuffer) is [var first, ..] ? [first]
        : DeadLetterTopic is { } topic ? [topic] : [];

    private string[] FindLetterTopics(Func<LetterPlace, bool> where) =>
        [.. LetterPlaces.Where(where).Select(static place => place.Topic).Order(StringComparer.Ordinal)];
}
