using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>The exchanges of one version of the catalog, each resolved on first use. Thread safe.</summary>
internal sealed class ExchangeTable
{
    /// <summary>
    /// Every virtual host name has built-in exchanges, so the catalog's size does not bound the cache.
    /// </summary>
    private const int ExchangesMax = 50_000;

    private static readonly ConditionalWeakTable<CatalogSnapshot, ExchangeTable> Tables = [];

    private readonly ConcurrentDictionary<(string, string), Exchange> _exchanges = new();
    private readonly CatalogSnapshot _catalog;

    private ExchangeTable(CatalogSnapshot catalog) => _catalog = catalog;

    public static ExchangeTable Of(CatalogSnapshot catalog) => Tables.GetValue(catalog, static one => new(one));

    /// <summary>The empty name is the default exchange, which has no bindings.</summary>
    public Exchange? Find(string virtualHost, string name)
    {
        if (_exchanges.TryGetValue((virtualHost, name), out var exchange))
        {
            return exchange;
        }

        var resource = QueueNames.Of(name, virtualHost);
        if ((name.Length == 0 ? new(name, "direct") : ExchangeDefinition.Find(_catalog, resource)) is not { } found)
        {
            return null;
        }

        if (_exchanges.Count >= ExchangesMax)
        {
            _exchanges.Clear();
        }

        var bindings =
            from entry in BindingDefinition.From(_catalog, resource)
            let definition = (BindingDefinition?)RouteDefinition.Of(entry)
            where definition is not null
            select new Binding(entry, definition);
        return _exchanges[(virtualHost, name)] = new(
            resource,
            _catalog.Find(ExchangeDefinition.KeyOf(resource)),
            found with { Name = name, VirtualHost = virtualHost, StoredKey = null },
            [.. bindings]);
    }
}
