using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Routing;

/// <summary>A stored binding.</summary>
internal sealed record Binding(CatalogEntry Entry, BindingDefinition Definition)
{
    public WordPattern Pattern => field ??= new(Definition.RoutingKey);

    /// <summary>Its share of the keys of a consistent-hash exchange.</summary>
    public long Weight { get; } = ExchangeTypes.WeightOf(Definition.RoutingKey);

    public ulong DestinationHash => field != 0 ? field : field = RendezvousHash.Of(Definition.Destination);
}
