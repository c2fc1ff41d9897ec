using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>An exchange's type, flags and arguments. The ACLs of a topic of the same name guard it.</summary>
internal sealed record ExchangeDefinition(string Type, bool Durable = true, bool AutoDelete = false, bool Internal = false, string? AlternateExchange = null)
{
    /// <summary>Marks an auto-delete exchange that has had a binding. Every bind rewrites it, which fails a concurrent deletion.</summary>
    public const string BoundKind = "amqp.auto-delete";

    public static CatalogKey KeyOf(string resource) => new("amqp.exchange", AclResourceType.Topic, resource);

    public static CatalogKey BoundKeyOf(string resource) => new(BoundKind, AclResourceType.Topic, resource);

    /// <summary>Whether an auto-delete exchange has lost its last binding. It counts as deleted from then on.</summary>
    public static bool IsAbandoned(CatalogSnapshot catalog, string resource) =>
        catalog.Find(BoundKeyOf(resource)) is not null && !Binding.From(catalog, resource).Any();

    public static ExchangeDefinition? BuiltIn(string name) => name switch
    {
        "" => new("direct"),
        "amq.direct" or "amq.fanout" or "amq.topic" or "amq.headers" => new(name[4..]),
        "amq.match" => new("headers"),
        _ => null,
    };
}
