using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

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
    public static IEnumerable<CatalogChange[]> Delete(CatalogSnapshot catalog, string resource, bool ifUnused = false)
    {
        CatalogChange[] checks = ifUnused ? [CatalogChange.Check(AnyBindingOf(resource), CatalogChange.Absent)] : [];
        var bindings = catalog.List(BindingDefinition.Kind).Where(entry => entry.Key.Resource == resource
            || (RouteDefinition.Of(entry) is BindingDefinition { ToExchange: true } binding
                && binding.DestinationResource == resource));
        var deletions = new[] { ExchangeDefinition.KeyOf(resource), ExchangeDefinition.BoundKeyOf(resource) }
            .Select(catalog.Find)
            .OfType<CatalogEntry>()
            .Concat(bindings)
            .Select(static entry => CatalogChange.Delete(entry.Key, entry.Version));
        return checks.Concat(deletions).Chunk(ChangesMax);
    }

    /// <summary>Whether a change checks that an exchange has no binding, and it has one.</summary>
    public static bool FailsAsBound(CatalogSnapshot catalog, CatalogChange change) =>
        change is { Action: CatalogAction.Check, Expected: CatalogChange.Absent }
        && change.Entry.Key == AnyBindingOf(change.Entry.Key.Resource)
        && BindingDefinition.From(catalog, change.Entry.Key.Resource).Any();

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

    private static CatalogKey AnyBindingOf(string exchange) =>
        new(BindingDefinition.Kind, AclResourceType.Topic, exchange);
}
