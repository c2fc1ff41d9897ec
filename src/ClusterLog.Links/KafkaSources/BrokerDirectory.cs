using System.Collections.Concurrent;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.KafkaSources;

/// <summary>The source's brokers, with a channel to each for everything but fetches. Thread safe.</summary>
internal sealed class BrokerDirectory(BrokerConnector connector) : IAsyncDisposable
{
    /// <summary>How many brokers are asked at the same time.</summary>
    public const int ParallelCallsMax = 16;

    /// <summary>How many advertised brokers are tried after the bootstrap addresses.</summary>
    private const int FallbacksMax = 3;

    /// <summary>Earlier versions cannot turn off the creation of unknown topics.</summary>
    private const short MetadataVersionMin = 4;

    /// <summary>Before this version, Metadata may have stale leader epochs during a reassignment.</summary>
    private const short ReliableEpochsSince = 9;

    private readonly ConcurrentDictionary<ListenAddress, BrokerChannel> _channels = [];
    private readonly ConcurrentDictionary<int, ListenAddress> _addresses = [];
    private volatile ListenAddress? _lastAnswered;

    public BrokerConnector Connector => connector;

    public ListenAddress AddressOf(int broker) => _addresses.GetValueOrDefault(broker)
        ?? throw new SourceException($"The source has not told the address of its broker {broker}.");

    public BrokerChannel ChannelOf(int broker) => ChannelOf(AddressOf(broker));

    public BrokerChannel ChannelOf(ListenAddress address) =>
        _channels.GetOrAdd(address, static (address, connector) => new(connector, address), connector);

    /// <summary>Reads the brokers and these topics, or all topics for null. It never creates one.</summary>
    public Task<ClusterMetadata> ReadMetadataAsync(IEnumerable<string>? topics, CancellationToken cancellationToken)
    {
        var wanted = topics?.Distinct().Select(static name => new MetadataRequest.Topic(Guid.Empty, name)).ToArray();
        var request = new MetadataRequest(wanted, AllowAutoCreation: false, false, false);
        return UseAnyAsync(channel => ReadMetadataAsync(channel, request, cancellationToken));
    }

    /// <summary>Calls the broker that answered last, and others if it fails. The first failure is reported.</summary>
    public async Task<T> UseAnyAsync<T>(Func<BrokerChannel, Task<T>> use)
    {
        var bootstrap = connector.Context.Definition.Bootstrap
            .Select(static text => ListenAddress.TryParse(text, out var address) ? address : null);
        ListenAddress?[] candidates = [_lastAnswered, .. bootstrap, .. _addresses.Values.Take(FallbacksMax)];
        SourceException? failure = null;
        foreach (var address in candidates.OfType<ListenAddress>().Distinct())
        {
            try
            {
                var result = await use(ChannelOf(address));
                _lastAnswered = address;
                return result;
            }
            catch (SourceException error)
            {
                failure ??= error;
            }
        }

        throw failure ?? new SourceException("The link has no bootstrap address of the form host:port.");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var channel in _channels.Values)
        {
            await channel.DisposeAsync();
        }
    }

    private async Task<ClusterMetadata> ReadMetadataAsync(
        BrokerChannel channel, MetadataRequest request, CancellationToken cancellationToken)
    {
        var version = await channel.VersionOfAsync<MetadataRequest>(cancellationToken);
        if (version < MetadataVersionMin)
        {
            throw new SourceException(version < 0
                ? $"{channel.Address} serves no topic metadata. Use a broker's address, not a controller's."
                : $"{channel.Address} is too old: a link needs Kafka 2.1 or later.");
        }

        var response = await channel.AskAsync<MetadataResponse>(
            request, static one => one.ThrottleMs, cancellationToken);

        // A broker that has just started answers without brokers and topics.
        if (response.Error != KafkaError.None || response.Brokers.Length == 0)
        {
            throw new SourceException($"{channel.Address} does not know its cluster's brokers yet.");
        }

        foreach (var broker in response.Brokers)
        {
            _addresses[broker.Id] = new(broker.Host.Trim('[', ']'), broker.Port);
        }

        return new(response, hasEpochs: version >= ReliableEpochsSince);
    }
}
