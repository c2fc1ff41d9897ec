using ClusterLog.Client;
using ClusterLog.Peers.Load;

namespace ClusterLog.Peers.Own;

/// <summary>
/// ClusterLog by its client library, as `clusterlog bench latency` uses it: no linger, no keys. For turns beside the others, on brokers that are new.
/// </summary>
/// <param name="ports">Of the brokers.</param>
/// <param name="durability">The topic's, and its name.</param>
internal sealed class ClusterLogPeer(int[] ports, string durability) : IPeer
{
    private readonly ClusterLogClient _client = new(new ClusterLogClientOptions { Bootstrap = [.. ports.Select(static port => $"127.0.0.1:{port}")] });

    /// <inheritdoc/>
    public void Create(int partitions)
    {
        var config = new Dictionary<string, string> { ["durability"] = durability };
        _client.Admin.CreateTopicAsync(durability, new CreateTopicOptions { Partitions = partitions, Replicas = ports.Length, Config = config })
            .GetAwaiter().GetResult();
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight, int batchBytes) =>
        new Publisher(_client.CreateProducer(new ProducerOptions { Linger = TimeSpan.Zero, BatchBytesMax = batchBytes }), durability, flight);

    /// <inheritdoc/>
    public void Subscribe(int partitions, RecordHandler onRecord) => _ = Task.Run(async () =>
    {
        await foreach (var record in _client.ConsumeAsync(new ConsumeOptions { Topic = durability, From = StartPosition.Earliest }))
        {
            onRecord(record.Value.GetValueOrDefault().Span);
        }
    });

    private sealed class Publisher(Producer producer, string topic, Flight flight) : IPublisher
    {
        public void Publish(int partition, long number, ReadOnlySpan<byte> value) =>
            producer.EnqueueAsync(new ProducerRecord(topic, value.ToArray()), report => Complete(number, report)).AsTask().GetAwaiter().GetResult();

        public void Flush()
        {
        }

        private void Complete(long number, DeliveryReport report)
        {
            if (report.Error is { } error)
            {
                Environment.FailFast("A record was not delivered.", error);
            }

            flight.Complete(number);
        }
    }
}
