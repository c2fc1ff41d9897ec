using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Routes as a graph from sources to queues, whichever protocol defines them. The metadata's rules depend on these
/// answers, so changing one needs a feature level.
/// </summary>
internal static class RouteGraph
{
    /// <summary>ACLs name an SNS topic, and the queues of its HTTP subscriptions, with this in front.</summary>
    public const string SourcePrefix = "sns.";

    /// <summary>The kinds of entry that can have targets.</summary>
    public static readonly string[] Kinds =
        [ExchangeDefinition.Kind, BindingDefinition.Kind, SnsSubscriptionDefinition.Kind];

    /// <summary>Whether other routes can lead to the source of a route.</summary>
    public static bool IsFromExchange(CatalogKey route) => route.Kind != SnsSubscriptionDefinition.Kind;

    /// <summary>The topic with a source's deduplication ids, which ends with this entry; otherwise null.</summary>
    public static string? DeduplicationTopicOf(CatalogKey key) =>
        key is { Kind: SnsTopicDefinition.Kind, Type: AclResourceType.Topic, Name: "" }
            ? RouteTopics.PublishedOf(key.Resource)
            : null;

    /// <summary>The subscription that a binding or an SNS subscription feeds; null for other entries.</summary>
    public static string? QueueBehind(CatalogEntry entry) => RouteDefinition.Of(entry) switch
    {
        BindingDefinition { ToExchange: false } binding => binding.DestinationResource,
        SnsSubscriptionDefinition subscription => subscription.Destination,
        _ => entry.Key.Kind == SnsSubscriptionDefinition.DetachedKind ? entry.OwnerSubscription : null,
    };

    /// <summary>The exchange that a route leads to, or null. The default exchange has no ACLs, and is null.</summary>
    public static string? ExchangeBehind(CatalogEntry? entry) => RouteDefinition.Of(entry) switch
    {
        ExchangeDefinition { AlternateExchange: { Length: > 0 } alternate } =>
            AmqpValues.Sibling(entry!.Key.Resource, alternate),
        BindingDefinition { ToExchange: true } binding => binding.DestinationResource,
        _ => null,
    };

    /// <summary>The topics that a route writes to, given the topic of each queue.</summary>
    public static string[] TopicsBehind(CatalogEntry? entry, Func<string, string> topicOf)
    {
        switch (RouteDefinition.Of(entry))
        {
            case BindingDefinition { ToExchange: false } binding:
                return [topicOf(binding.DestinationResource)];
            case SnsSubscriptionDefinition subscription:
                var topic = subscription.Queue is null ? subscription.Destination : topicOf(subscription.Destination);
                return subscription.DeadLetterQueue is { } letters ? [topic, topicOf(QueueNames.Of(letters))] : [topic];
            default:
                return [];
        }
    }
}
