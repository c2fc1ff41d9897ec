using ClusterLog.Protocol.Routing;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>The AMQP gateway's kinds of catalog entry.</summary>
internal static class AmqpKinds
{
    public static CatalogKind[] All { get; } =
    [
        new("amqp.queue", Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Queue,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("deadLetterExchange"),
            Audit: key => $"the AMQP properties of queue '{key.Resource}'"),
        new(DeadLetterRoute.Kind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("exchange"),
            Audit: key => $"the dead-letter route of queue '{key.Resource}'"),
        new(ExchangeDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideExchange("alternateExchange"),
            Audit: key => $"exchange '{key.Resource}'"),
        new(ExchangeDefinition.BoundKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"the auto-delete marker of exchange '{key.Resource}'"),
        new(BindingDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"binding {key.Name} of exchange '{key.Resource}'"),
        new(PolicyEntries.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null),
        new(PolicyEntries.OperatorKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null),
        new(PolicyEntries.HostKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Policy, LinkLevel: 0, Secret: null, Hide: null, Audit: null),
        new(PolicyEntries.VersionKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null),
    ];
}
