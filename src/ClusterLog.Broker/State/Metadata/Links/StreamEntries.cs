using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The catalog entries of the Redis, Pub/Sub and Kinesis gateways, which links copy from feature level 30. Pure.
/// </summary>
internal static class StreamEntries
{
    private static readonly string[] TopicKinds =
    [
        QueueNameEntry.StreamKind,
        ExpiryEntry.Kind,
        PubSubDefinition.TopicKind,
        KinesisDefinition.StreamKind,
        KinesisDefinition.ConsumerKind,
        KinesisDefinition.ShardsKind,
    ];

    public static bool Includes(CatalogEntry entry) =>
        entry.Key.Kind is PubSubDefinition.SubscriptionKind or PubSubDefinition.SnapshotKind
            or PubSubDefinition.DetachedKind
        || TopicOf(entry) is not null;

    /// <summary>The topic that an entry describes and that owns it; null for other entries.</summary>
    public static string? TopicOf(CatalogEntry entry) =>
        entry is { OwnerTopic: [_, ..] topic, OwnerSubscription: "", Key: var key }
        && key.Resource == topic
        && (key.Kind == QueueNameEntry.Kind || TopicKinds.Contains(key.Kind))
            ? topic
            : null;

    public static IEnumerable<CatalogEntry> OfTopics(CatalogSnapshot catalog, HashSet<string> topics) =>
        TopicKinds.Append(QueueNameEntry.Kind)
            .SelectMany(catalog.List)
            .Where(entry => TopicOf(entry) is { } topic && topics.Contains(topic));
}
