using ClusterLog.Amqp.Wire;

namespace ClusterLog.Amqp.Topology;

/// <summary>An existing exchange with its bindings. Immutable.</summary>
internal sealed class Exchange(string resource, long version, ExchangeDefinition definition, Binding[] bindings)
{
    private ILookup<string, Binding>? _byKey;

    /// <summary>Its name in ACLs and in the catalog.</summary>
    public string Resource => resource;

    /// <summary>The version of its catalog entry; 0 for a built-in exchange, which has none.</summary>
    public long Version => version;

    public ExchangeDefinition Definition => definition;

    public bool HasBindings => bindings.Length > 0;

    public IEnumerable<Binding> Match(string key, FieldTable? headers) => definition.Type switch
    {
        "direct" => (_byKey ??= bindings.ToLookup(static binding => binding.Key))[key],
        "topic" => MatchTopic(Binding.WordsOf(key)),
        "headers" => MatchHeaders(headers),
        _ => bindings,
    };

    private IEnumerable<Binding> MatchTopic(string[] words) => bindings.Where(binding => binding.MatchesTopic(words));

    private IEnumerable<Binding> MatchHeaders(FieldTable? headers) => bindings.Where(binding => binding.MatchesHeaders(headers));
}
