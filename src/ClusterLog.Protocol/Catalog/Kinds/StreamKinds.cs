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
            Audit: key => $"the Redis key of topic '{key.Resource}'",
            TopicClaim.Topic | TopicClaim.Exclusive, ExportScope.Reported, Listing: new(null, QueueNameEntry.Read),
            Blocks: BlockSecondPartition),
        new(ExpiryEntry.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null,
            Audit: key => $"the expiry time of topic '{key.Resource}'",
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(PubSubDefinition.TopicKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null,
            TopicClaim.Topic, ExportScope.Reported, Listing: null, Blocks: null),
        new(PubSubDefinition.SubscriptionKind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Queue, LinkLevel: 30, Secret: PubSubDefinition.HoldsPushUrl, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: new("PubSub", null), Blocks: null),
        new(PubSubDefinition.SnapshotKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Queue, LinkLevel: 30, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new(PubSubDefinition.DetachedKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Cluster, LinkLevel: 30, Secret: PubSubDefinition.HoldsPushUrl, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(KinesisDefinition.StreamKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null,
            TopicClaim.Topic, ExportScope.Reported, Listing: null, Blocks: null),
        new(KinesisDefinition.ConsumerKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(KinesisDefinition.ShardsKind, Writers.BrokersPut, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Topic, LinkLevel: 30, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: BlockResize),
    ];

    /// <summary>
    /// Why a topic with one partition and this subscription should keep that count; null if it need not.
    /// </summary>
    public static string? FindGroupObstacle(CatalogSnapshot catalog, string topic, string subscription)
    {
        // A Redis group is named like a queue whose virtual host is the stream's key.
        var given = QueueNameEntry.Find(catalog, subscription) ?? QueueNames.Parse(subscription);
        return given is not null && QueueNames.Of(given.VirtualHost) == topic
            ? "it has a Redis consumer group, which could no longer read it. Accept this with --force."
            : null;
    }

    private static string? BlockSecondPartition(CatalogEntry entry, ResourceOperation operation) =>
        operation == ResourceOperation.AddSecondPartition
            ? "it is a Redis stream, which Redis clients could no longer read or write. Use several streams."
            : null;

    private static string? BlockResize(CatalogEntry entry, ResourceOperation operation) =>
        operation == ResourceOperation.AddPartitions
            ? "Kinesis clients use it, and they do not notice new shards while they run. Kinesis producers would keep "
                + "to the present shards. Accept this with --force (Admin.ForceResizeTopicAsync), and restart the "
                + "Kinesis readers. Or use `clusterlog topic grow`, which they follow."
            : null;
}
