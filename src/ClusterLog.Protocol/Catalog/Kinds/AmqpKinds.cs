using System.Text.Json;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>The AMQP gateway's kinds of catalog entry.</summary>
internal static class AmqpKinds
{
    public static CatalogKind[] All { get; } =
    [
        new(AmqpValues.QueueKind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Queue,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("deadLetterExchange"),
            Audit: key => $"the AMQP properties of queue '{key.Resource}'",
            TopicClaim.Queue, ExportScope.Included, Listing: new("Amqp", null), Blocks: BlockStreamPurge),
        new(DeadLetterRoute.Kind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("exchange"),
            Audit: key => $"the dead-letter route of queue '{key.Resource}'",
            TopicClaim.Queue | TopicClaim.Exclusive, ExportScope.Included, Listing: null, Blocks: null),
        new(ExchangeDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("alternateExchange"),
            Audit: key => $"exchange '{key.Resource}'",
            TopicClaim.None, ExportScope.Included, Listing: null, Blocks: null),
        new(ExchangeDefinition.BoundKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"the auto-delete marker of exchange '{key.Resource}'",
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
        new(BindingDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"binding {key.Name} of exchange '{key.Resource}'",
            TopicClaim.None, ExportScope.Included, Listing: new(null, ReadBoundName), Blocks: null),
        new(PolicyEntries.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(PolicyEntries.OperatorKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(PolicyEntries.HostKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null),
        new(PolicyEntries.VersionKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
    ];

    // A stream's consumers read its topic, so purging its subscription would remove nothing.
    private static string? BlockStreamPurge(CatalogEntry entry, ResourceOperation operation)
    {
        var isStream = JsonText.Parse(entry.Value.Span, int.MaxValue) is { ValueKind: JsonValueKind.Object } queue
            && queue.TryGetProperty("type", out var type)
            && type.ToString() == "stream";
        return isStream && operation == ResourceOperation.PurgeQueue
            ? $"'{entry.Key.Resource}' is an AMQP stream, which cannot be purged. Trim its topic, or shorten its "
                + "retention."
            : null;
    }

    // Version 0.2.0 kept the given name of an AMQP queue only in its bindings.
    private static QueueName? ReadBoundName(CatalogEntry entry) =>
        RouteDefinition.Of(entry) is BindingDefinition { ToExchange: false } binding
        && binding.DestinationResource == entry.OwnerSubscription
            ? new(binding.Destination, binding.VirtualHost)
            : null;
}
