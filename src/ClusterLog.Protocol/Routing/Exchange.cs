using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>An existing exchange with its bindings. Immutable.</summary>
internal sealed class Exchange(string resource, CatalogEntry? entry, ExchangeDefinition definition, Binding[] bindings)
{
    private readonly string _type = definition.RoutingType;
    private readonly string? _hashHeader = definition.ArgumentTable.TextOf(ExchangeTypes.HashHeaderArgument);
    private readonly string? _hashProperty = definition.ArgumentTable.TextOf(ExchangeTypes.HashPropertyArgument);
    private ILookup<string, Binding>? _byKey;

    /// <summary>Its name in ACLs and in the catalog.</summary>
    public string Resource => resource;

    /// <summary>Null for a built-in exchange.</summary>
    public CatalogEntry? Entry => entry;

    public ExchangeDefinition Definition => definition;

    public Binding[] Bindings => bindings;

    /// <summary>Whether a message goes to one binding at most, however many routing keys it has.</summary>
    public bool PicksOne =>
        _type is ExchangeTypes.ConsistentHash or ExchangeTypes.ModulusHash
            or ExchangeTypes.Random or ExchangeTypes.LocalRandom;

    public IEnumerable<Binding> Match(string key, IRoutedMessage? message) => _type switch
    {
        "direct" => (_byKey ??= bindings.ToLookup(static binding => binding.Definition.RoutingKey))[key],
        "topic" => MatchTopic(key),
        "headers" => MatchHeaders(message),
        _ when PicksOne && message is not { IsWildcard: true } => Pick(key, message),
        _ => bindings,
    };

    private IEnumerable<Binding> MatchTopic(string key) => bindings.Where(binding => binding.Pattern.Matches(key));

    private IEnumerable<Binding> MatchHeaders(IRoutedMessage? message) =>
        bindings.Where(binding => binding.Definition.ArgumentTable.Match(message));

    private Binding[] Pick(string key, IRoutedMessage? message)
    {
        var isWeighted = _type == ExchangeTypes.ConsistentHash;
        var hash = message switch
        {
            not null when _type is ExchangeTypes.Random or ExchangeTypes.LocalRandom => (ulong)message.Nonce,
            not null when isWeighted && _hashHeader is not null =>
                DeliveryAttributes.HashOf(message.HeaderText(_hashHeader).Span),
            not null when isWeighted && _hashProperty is not null =>
                DeliveryAttributes.HashOf(message.PropertyText(_hashProperty).Span),
            _ => RendezvousHash.Of(key),
        };
        return RendezvousHash.Pick(bindings, hash, isWeighted) is { } binding ? [binding] : [];
    }
}
