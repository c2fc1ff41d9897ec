using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates a subscription to one topic, or to all topics that match patterns.</summary>
/// <param name="Name">Follows the rules for topic names.</param>
/// <param name="Topic">A name or patterns.</param>
/// <param name="Starts">
/// The first offset of each partition, 0 or more. Omitted and future partitions start at 0.
/// </param>
/// <param name="Settings">
/// <see href="docs/reference/topic-settings.md#subscriptions">Subscription settings</see>. The others get their
/// defaults.
/// </param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<CreateSubscriptionResponse>(27)]
internal sealed partial record CreateSubscriptionRequest(
    string Name,
    string Topic,
    IReadOnlyList<long> Starts,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    int TimeoutMs)
{
    /// <summary>The same as <c>starts</c> for each topic, for patterns.</summary>
    [WireOptional]
    public IReadOnlyList<TopicStart> TopicStarts { get; init; } = [];

    /// <summary>
    /// Catalog changes for the same commit. Send them only from feature level 30. The dead-letter topic must exist.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<CatalogChange> Changes { get; init; } = [];
}

/// <summary>The subscription is committed, and the answering broker knows it.</summary>
[WireRecord]
internal sealed partial record CreateSubscriptionResponse;
