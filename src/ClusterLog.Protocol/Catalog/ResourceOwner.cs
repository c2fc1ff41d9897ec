using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>Says which front end has created a topic or a subscription. No other front end deletes it.</summary>
internal static class ResourceOwner
{
    /// <summary>The kind of catalog entry that marks a queue as its topic's owner. Only brokers write it.</summary>
    public const string QueueKind = "clusterlog.topic-owner";

    /// <summary>Whether a front end other than Kafka's has created the topic, or the queue of its name.</summary>
    public static bool IsGateways(CatalogSnapshot catalog, string topic) => IsClaimed(catalog, topic, TopicClaim.None);

    /// <summary>Whether it is a Redis stream, a queue or a route's. Tags or labels give it no other owner.</summary>
    public static bool IsReserved(CatalogSnapshot catalog, string topic) =>
        IsClaimed(catalog, topic, TopicClaim.Exclusive);

    public static bool IsAmqp(CatalogSnapshot catalog, string queue) =>
        catalog.Find(AmqpValues.QueueKeyOf(queue)) is not null;

    public static bool IsRedis(CatalogSnapshot catalog, string topic) =>
        catalog.Find(QueueNameEntry.StreamKeyOf(topic)) is not null;

    public static bool IsKinesis(CatalogSnapshot catalog, string topic) =>
        catalog.Find(new(KinesisDefinition.StreamKind, AclResourceType.Topic, topic)) is not null;

    public static bool IsPubSub(CatalogSnapshot catalog, string subscription) =>
        catalog.Find(new(PubSubDefinition.SubscriptionKind, AclResourceType.Subscription, subscription)) is not null;

    /// <param name="kind">As the CLI calls it: topic, queue or subscription.</param>
    public static string DescribeForeign(string kind, string name) =>
        $"The {kind} '{name}' was created through another protocol. Delete it there, or with "
        + $"'clusterlog {kind} delete'.";

    private static bool IsClaimed(CatalogSnapshot catalog, string topic, TopicClaim required)
    {
        var keys =
            from kind in CatalogKinds.All
            where kind.Claim != TopicClaim.None && kind.Claim.HasFlag(required)
            let type = kind.Claim.HasFlag(TopicClaim.Topic) ? AclResourceType.Topic : AclResourceType.Subscription
            select new CatalogKey(kind.Name, type, topic);
        return RouteTopics.SourceOf(topic) is not null || keys.Any(key => catalog.Find(key) is not null);
    }
}
