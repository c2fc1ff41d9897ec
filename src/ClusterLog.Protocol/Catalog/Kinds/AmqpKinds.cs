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
            TopicClaim.Queue, ExportScope.Included, Listing: new("Amqp", null), Blocks: BlockForQueue),
        new(DeadLetterRoute.Kind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("exchange"),
            Audit: key => $"the dead-letter route of queue '{key.Resource}'",
            TopicClaim.Queue | TopicClaim.Exclusive, ExportScope.Included, Listing: null, Blocks: BlockForBuffer),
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

    private static string? BlockForQueue(CatalogEntry entry, ResourceOperation operation)
    {
        if (JsonText.Parse(entry.Value.Span, int.MaxValue) is not { ValueKind: JsonValueKind.Object } queue)
        {
            return null;
        }

        var isStream = queue.TryGetProperty("type", out var type) && type.ToString() == "stream";
        var isSerial = queue.TryGetProperty("singleActiveConsumer", out var flag)
            && flag.ValueKind == JsonValueKind.True;
        return operation switch
        {
            // A stream's consumers read its topic, so purging its subscription would remove nothing.
            ResourceOperation.PurgeQueue when isStream =>
                $"'{entry.Key.Resource}' is an AMQP stream, which cannot be purged. Trim its topic, or shorten its "
                + "retention.",
            ResourceOperation.AddSecondPartition when isStream =>
                "it is an AMQP stream, whose consumers would skip messages when they resume at an offset.",
            ResourceOperation.AddPartitions or ResourceOperation.GrowInOrder when isSerial =>
                "its AMQP queue has a single active consumer, which would get messages out of order. Accept this "
                + "with --force.",
            ResourceOperation.SpreadQueue =>
                "it is an AMQP queue, whose order and length limits would hold only within each partition. Accept "
                + "this with --force.",
            _ => null,
        };
    }

    private static string? BlockForBuffer(CatalogEntry entry, ResourceOperation operation) =>
        operation == ResourceOperation.AddSecondPartition
        && entry.Key.Resource.Contains(DeadLetterRoute.BufferMarker, StringComparison.Ordinal)
            ? "it holds an AMQP queue's dead letters, which brokers forward from one partition."
            : null;

    // Version 0.2.0 kept the given name of an AMQP queue only in its bindings.
    private static QueueName? ReadBoundName(CatalogEntry entry) =>
        RouteDefinition.Of(entry) is BindingDefinition { ToExchange: false } binding
        && binding.DestinationResource == entry.OwnerSubscription
            ? new(binding.Destination, binding.VirtualHost)
            : null;
}
