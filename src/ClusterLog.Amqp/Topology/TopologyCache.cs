using System.Collections.Concurrent;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Topology;

/// <summary>Resolves names in the local broker's metadata, and keeps what it finds until that changes. Thread safe.</summary>
internal sealed class TopologyCache(ILocalBroker broker, IgnoredArguments ignored)
{
    private volatile Generation _generation = new(-1);

    private Generation Current => broker.Version is var version && _generation is var known && known.Version == version ? known : _generation = new(version);

    public ExchangeTable Exchanges => Current.Exchanges ??= ExchangeTable.Of(broker.Catalog);

    public IgnoredArguments Ignored => ignored;

    public Queue? FindQueue(string host, string name)
    {
        var queues = Current.Queues;
        if (!queues.TryGetValue((host, name), out var queue) && QueueNames.Of(name, host) is var resource && broker.FindSubscription(resource) is var (topic, id))
        {
            var definition = Definitions.Decode<QueueDefinition>(broker.Catalog.Find(QueueDefinition.KeyOf(resource)));
            definition = definition?.WithStoredRetry() ?? QueueDefinition.Native;
            queues[(host, name)] = queue = new(name, resource, topic, id, definition);
        }

        return queue;
    }

    private sealed record Generation(long Version)
    {
        public ConcurrentDictionary<(string, string), Queue> Queues { get; } = new();

        public ExchangeTable? Exchanges { get; set; }
    }
}
