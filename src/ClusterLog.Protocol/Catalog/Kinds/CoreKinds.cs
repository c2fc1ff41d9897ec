using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>The kinds of catalog entry that belong to no single protocol.</summary>
internal static class CoreKinds
{
    public static CatalogKind[] All { get; } =
    [
        new(ResourceOwner.QueueKind, Writers.Brokers, TenantCharge.Free, RestoreScope.Queue,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.Queue | TopicClaim.Exclusive, ExportScope.Included, Listing: null, Blocks: null),
        new(QueueNameEntry.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Topic,
            LinkScope.Queue | LinkScope.Topic, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"the name of queue '{key.Resource}'",
            TopicClaim.None, ExportScope.Included, Listing: new(null, QueueNameEntry.Read), Blocks: null),
        new("clusterlog.group-settings", Writers.Brokers, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),

        // A URL often holds a token.
        new(PushTarget.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: _ => true, Hide: null,
            Audit: key => $"the push target of subscription '{key.Resource}'",
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),

        // A restored consumer would never come back, and would take its auto-delete queue with it.
        new(Attachment.Kind, Writers.Brokers, TenantCharge.Working, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: new(null, null), Blocks: null),
        new("clusterlog.broker-session", Writers.Brokers, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),

        // A restore must not start to deliver dead letters by itself.
        new(StoredRedrive.Kind, Writers.Clients, TenantCharge.Job, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideInJob, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),

        // These describe one cluster and its operations.
        new(BackupHistory.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new(BackupHistory.ScheduleKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new(PushFailure.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new("clusterlog.divergence", Writers.Brokers, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new("clusterlog.seal", Writers.Brokers, TenantCharge.Cleanup, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new("clusterlog.used", Writers.Brokers, TenantCharge.Free, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new(UpgradeHold.Kind, Writers.Administrators, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new("kafka.broker.throttle", Writers.Brokers, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
    ];
}
