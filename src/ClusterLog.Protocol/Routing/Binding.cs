using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Routing;

/// <summary>A stored binding.</summary>
internal sealed record Binding(CatalogEntry Entry, BindingDefinition Definition)
{
    public WordPattern Pattern => field ??= new(Definition.RoutingKey);
}
