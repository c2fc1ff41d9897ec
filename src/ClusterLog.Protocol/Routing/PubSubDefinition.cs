using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>The catalog entries that hold, as JSON, the fields of Google Pub/Sub resources.</summary>
internal static class PubSubDefinition
{
    public const string TopicKind = "pubsub.topic";
    public const string SubscriptionKind = "pubsub.subscription";
    public const string SnapshotKind = "pubsub.snapshot";

    /// <summary>It has neither a topic nor a subscription.</summary>
    public const string DetachedKind = "pubsub.detached";

    /// <summary>
    /// Whether the entry repeats the URL of a push target. Only the first builds of the gateway wrote it there, and
    /// the next update of the subscription removes it.
    /// </summary>
    public static bool HoldsPushUrl(CatalogEntry entry) =>
        entry.Key.Kind is SubscriptionKind or DetachedKind && entry.Value.Span.IndexOf("\"pushEndpoint\""u8) >= 0;
}
