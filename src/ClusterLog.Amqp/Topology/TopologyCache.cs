using System.Collections.Concurrent;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Topology;

/// <summary>Resolves names in the local broker's metadata, and keeps what it finds until that changes. Thread safe.</summary>
internal sealed class TopologyCache(ILocalBroker broker)
{
    /// <summary>Every virtual host name has built-in exchanges, so the catalog's size does not bound the cache.</summary>
    private const int ExchangesMax = 50_000;

    private volatile Generation _generation = new(-1);

    private Generation Current => broker.Version is var version && _generation is var known && known.Version == version ? known : _generation = new(version);

    public Queue? FindQueue(string host, string name)
    {
        var queues = Current.Queues;
        if (!queues.TryGetValue((host, name), out var queue) && QueueNames.Of(name, host) is var resource && broker.FindSubscription(resource) is var (topic, id))
        {
            var definition = Definitions.Decode<QueueDefinition>(broker.Catalog.Find(QueueDefinition.KeyOf(resource)));
            queues[(host, name)] = queue = new(name, resource, topic, id, definition ?? QueueDefinition.Native);
        }

        return queue;
    }

    public Exchange? FindExchange(string host, string name)
    {
        var exchanges = Current.Exchanges;
        if (exchanges.TryGetValue((host, name), out var exchange))
        {
            return exchange;
        }

        var (catalog, resource) = (broker.Catalog, QueueNames.Of(name, host));
        var entry = catalog.Find(ExchangeDefinition.KeyOf(resource));
        var definition = ExchangeDefinition.BuiltIn(name)
            ?? (ExchangeDefinition.IsAbandoned(catalog, resource) ? null : Definitions.Decode<ExchangeDefinition>(entry));
        if (exchanges.Count >= ExchangesMax)
        {
            exchanges.Clear();
        }

        return definition is null ? null : exchanges[(host, name)] = new(
            resource, entry?.Version ?? CatalogChange.Absent, definition, [.. Binding.From(catalog, resource).Select(Definitions.Decode<Binding>).OfType<Binding>()]);
    }

    private sealed record Generation(long Version)
    {
        public ConcurrentDictionary<(string, string), Queue> Queues { get; } = new();

        public ConcurrentDictionary<(string, string), Exchange> Exchanges { get; } = new();
    }
}
