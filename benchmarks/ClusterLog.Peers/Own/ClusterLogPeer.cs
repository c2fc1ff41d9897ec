using ClusterLog.Client;
using ClusterLog.Peers.Load;
using ClusterLog.Protocol;

namespace ClusterLog.Peers.Own;

/// <summary>ClusterLog through its native client.</summary>
/// <param name="settings">The topic and the producers' settings.</param>
/// <param name="durability">The topic's durability, if it is created.</param>
internal sealed class ClusterLogPeer(TopicClient settings, string durability) : IPeer
{
    private readonly ClusterLogClient _client = Connect(settings);

    /// <inheritdoc/>
    public Task CreateAsync(int partitions) => _client.Admin.CreateTopicAsync(settings.Topic, new CreateTopicOptions
    {
        Partitions = partitions,
        Replicas = TopicClient.Replicas,
        Config = new Dictionary<string, string> { ["durability"] = durability },
    });

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) => new Publisher(settings, flight);

    /// <inheritdoc/>
    public async Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        var options = new ConsumeOptions { Topic = settings.Topic, From = StartPosition.Earliest };
        await foreach (var record in _client.ConsumeAsync(options, cancellationToken))
        {
            onRecord(record.Value.GetValueOrDefault().Span);
        }
    }

    private static ClusterLogClient Connect(TopicClient settings) =>
        new(new ClusterLogClientOptions { Bootstrap = [.. settings.Bootstrap.Split(',')] });

    private sealed class Publisher(TopicClient settings, Flight flight) : IPublisher
    {
        private readonly Producer[] _producers =
        [
            .. Enumerable.Range(0, settings.Producers).Select(_ => Connect(settings).CreateProducer(new ProducerOptions
            {
                Linger = TimeSpan.FromMilliseconds(settings.LingerMs),
                BatchBytesMax = settings.BatchBytes,
                Compression = settings.Zstd ? CompressionType.Zstd : CompressionType.None,
            })),
        ];

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
        {
            var record = new ProducerRecord(settings.Topic, value);
            if (settings.NextKey() is { } key)
            {
                record = record with { Key = key };
            }

            _producers[number % _producers.Length]
                .EnqueueAsync(record, report => flight.Complete(number, report.Error))
                .Wait();
        }

        public void Flush()
        {
        }
    }
}
