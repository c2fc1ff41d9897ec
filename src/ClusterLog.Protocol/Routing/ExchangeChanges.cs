using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// The catalog updates that declare, bind and delete exchanges, to be applied in order. Each fails with
/// CatalogConflict if what it was planned on has changed.
/// </summary>
internal static class ExchangeChanges
{
    private const int ChangesMax = 1_000;

    /// <summary>An abandoned exchange, or a bind that raced with a deletion, may have left entries behind.</summary>
    public static IEnumerable<CatalogChange[]> Declare(CatalogSnapshot catalog, ExchangeDefinition exchange) =>
        Delete(catalog, exchange.Key.Resource).Append([CatalogChange.Put(exchange.ToEntry(), CatalogChange.Absent)]);

    /// <summary>Deletes an exchange with its bindings in both directions.</summary>
    public static IEnumerable<CatalogChange[]> Delete(CatalogSnapshot catalog, string resource)
    {
        var bindings = catalog.List(BindingDefinition.Kind).Where(entry => entry.Key.Resource == resource
            || (RouteDefinition.Of(entry) is BindingDefinition { ToExchange: true } binding
                && binding.DestinationResource == resource));
        return new[] { ExchangeDefinition.KeyOf(resource), ExchangeDefinition.BoundKeyOf(resource) }
            .Select(catalog.Find)
            .OfType<CatalogEntry>()
            .Concat(bindings)
            .Select(static entry => CatalogChange.Delete(entry.Key, entry.Version))
            .Chunk(ChangesMax);
    }

    /// <summary>Also rewrites an existing binding, so that the broker records the caller's right to make it.</summary>
    public static CatalogChange[] Bind(CatalogSnapshot catalog, Exchange source, BindingDefinition binding)
    {
        var entry = binding.ToEntry();
        CatalogChange[] changes =
        [
            CatalogChange.Check(
                ExchangeDefinition.KeyOf(source.Resource), source.Entry?.Version ?? CatalogChange.Absent),
            CatalogChange.Put(entry, catalog.Find(entry.Key)?.Version ?? CatalogChange.Absent),
        ];
        var mark = CatalogChange.Put(new(ExchangeDefinition.BoundKeyOf(source.Resource), default));
        return source.Definition.AutoDelete ? [.. changes, mark] : changes;
    }
}
