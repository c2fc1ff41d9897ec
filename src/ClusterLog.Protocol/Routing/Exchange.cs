using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>An existing exchange with its bindings. Immutable.</summary>
internal sealed class Exchange(string resource, CatalogEntry? entry, ExchangeDefinition definition, Binding[] bindings)
{
    private ILookup<string, Binding>? _byKey;

    /// <summary>Its name in ACLs and in the catalog.</summary>
    public string Resource => resource;

    /// <summary>Null for a built-in exchange.</summary>
    public CatalogEntry? Entry => entry;

    public ExchangeDefinition Definition => definition;

    public Binding[] Bindings => bindings;

    public IEnumerable<Binding> Match(string key, IRouteHeaders? headers) => definition.Type switch
    {
        "direct" => (_byKey ??= bindings.ToLookup(static binding => binding.Definition.RoutingKey))[key],
        "topic" => MatchTopic(key),
        "headers" => MatchHeaders(headers),
        _ => bindings,
    };

    private IEnumerable<Binding> MatchTopic(string key) => bindings.Where(binding => binding.Pattern.Matches(key));

    private IEnumerable<Binding> MatchHeaders(IRouteHeaders? headers) =>
        bindings.Where(binding => binding.Definition.ArgumentTable.Match(headers));
}
