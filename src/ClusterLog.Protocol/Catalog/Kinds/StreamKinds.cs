using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>The kinds of catalog entry of Redis, Google Pub/Sub and Kinesis.</summary>
internal static class StreamKinds
{
    public static CatalogKind[] All { get; } =
    [
        new(QueueNameEntry.StreamKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null,
            Audit: key => $"the Redis key of topic '{key.Resource}'"),
        new(ExpiryEntry.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null,
            Audit: key => $"the expiry time of topic '{key.Resource}'"),
        new(PubSubDefinition.TopicKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null),
        new(PubSubDefinition.SubscriptionKind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Queue, LinkLevel: 30, Secret: PubSubDefinition.HoldsPushUrl, Hide: null, Audit: null),
        new(PubSubDefinition.SnapshotKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Queue, LinkLevel: 30, Secret: null, Hide: null, Audit: null),
        new(PubSubDefinition.DetachedKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Cluster, LinkLevel: 30, Secret: PubSubDefinition.HoldsPushUrl, Hide: null, Audit: null),
        new(KinesisDefinition.StreamKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null),
        new(KinesisDefinition.ConsumerKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null),
        new(KinesisDefinition.ShardsKind, Writers.BrokersPut, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null),
    ];
}
