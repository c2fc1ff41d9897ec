using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A subscription: a named view of the records of one topic, or several, as work that is done once for all who take part.</summary>
/// <param name="Name">The name.</param>
/// <param name="Topic">The topic's name, or the pattern that describes its topics.</param>
/// <param name="Settings">All settings by name, as of <see cref="SubscriptionSetting"/>, in its order.</param>
/// <param name="Partitions">How far it is, by topic and partition.</param>
public sealed record SubscriptionDescription(
    string Name,
    string Topic,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<SubscriptionProgress> Partitions)
{
    /// <summary>The partitions of which no leader answers now; they are missing in <see cref="Partitions"/>.</summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];

    /// <summary>
    /// Dead letters that wait in their topic, neither redriven nor purged; with those of others, where subscriptions share the topic. Null
    /// if its leader does not answer now.
    /// </summary>
    public long? DeadLetters { get; init; }
}
