using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Which subscriptions are to which topics, by name or by pattern: made once for any number of questions.</summary>
internal sealed class SubscriptionMap(IEnumerable<SubscriptionInfo> subscriptions)
{
    private readonly ILookup<string, SubscriptionInfo> _byTopic = subscriptions
        .Where(static subscription => subscription.Patterns is null)
        .ToLookup(static subscription => subscription.Topic, StringComparer.Ordinal);

    private readonly SubscriptionInfo[] _byPattern =
        [.. subscriptions.Where(static subscription => subscription.Patterns is not null)];

    /// <summary>The subscriptions to a topic, by their names.</summary>
    /// <param name="topic">The topic's name.</param>
    /// <param name="isInternal">
    /// Whether it is one of the brokers' own or retired, so that no pattern describes it.
    /// </param>
    public ImmutableArray<SubscriptionInfo> Of(string topic, bool isInternal) =>
    [
        .. _byTopic[topic]
            .Concat(_byPattern.Where(subscription => !isInternal && subscription.Includes(topic)))
            .OrderBy(static subscription => subscription.Name, StringComparer.Ordinal),
    ];
}
