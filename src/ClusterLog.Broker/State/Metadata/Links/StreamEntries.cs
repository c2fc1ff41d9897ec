using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The catalog entries of the Redis, Pub/Sub and Kinesis gateways, which links copy from feature level 30. Pure.
/// </summary>
internal static class StreamEntries
{
    public const string ExpiryKind = ExpiryEntry.Kind;
    public const string SubscriptionKind = "pubsub.subscription";
    public const string SnapshotKind = "pubsub.snapshot";

    /// <summary>It has neither a topic nor a subscription.</summary>
    public const string DetachedKind = "pubsub.detached";

    private static readonly string[] TopicKinds =
    [
        QueueNameEntry.StreamKind,
        ExpiryKind,
        "pubsub.topic",
        KinesisDefinition.StreamKind,
        KinesisDefinition.ConsumerKind,
        KinesisDefinition.ShardsKind,
    ];

    public static bool Includes(CatalogEntry entry) =>
        entry.Key.Kind is SubscriptionKind or SnapshotKind or DetachedKind || TopicOf(entry) is not null;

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

    /// <summary>Removes the push config, whose URL often holds a token. An entry without one is returned.</summary>
    public static CatalogEntry WithoutPush(CatalogEntry entry)
    {
        if (entry.Key.Kind is not (SubscriptionKind or DetachedKind) || entry.Value.IsEmpty)
        {
            return entry;
        }

        try
        {
            // Protobuf's JSON has both spellings.
            return JsonNode.Parse(entry.Value.Span) is not JsonObject value ? entry with { Value = default }
                : value.Remove("pushConfig") | value.Remove("push_config")
                    ? entry with { Value = Encoding.UTF8.GetBytes(value.ToJsonString()) }
                : entry;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            // The gateway ignores a malformed value, but it may still hold a URL.
            return entry with { Value = default };
        }
    }
}
