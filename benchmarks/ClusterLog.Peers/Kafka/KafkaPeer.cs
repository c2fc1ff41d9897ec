using ClusterLog.Peers.Load;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Peers.Kafka;

/// <summary>Kafka, or ClusterLog's Kafka listener, through Confluent.Kafka with acks=all.</summary>
internal sealed class KafkaPeer(TopicClient settings) : IPeer
{
    /// <inheritdoc/>
    public async Task CreateAsync(int partitions)
    {
        using var admin = ConnectAdmin();
        await admin.CreateTopicsAsync(
        [
            new TopicSpecification
            {
                Name = settings.Topic,
                NumPartitions = partitions,
                ReplicationFactor = TopicClient.Replicas,
                Configs = new() { ["min.insync.replicas"] = "2" },
            },
        ]);
    }

    public async Task DeleteAsync()
    {
        using var admin = ConnectAdmin();
        await admin.DeleteTopicsAsync([settings.Topic]);
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) => new Publisher(settings, flight);

    /// <inheritdoc/>
    public Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(
            () => Consume(partitions, onRecord, cancellationToken),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    private IAdminClient ConnectAdmin() =>
        new AdminClientBuilder(new AdminClientConfig { BootstrapServers = settings.Bootstrap }).Build();

    private void Consume(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = settings.Bootstrap,
            GroupId = settings.Topic,
            EnableAutoCommit = false,
            ConsumeResultFields = "none",

            // By default, librdkafka pauses for a second whenever the application falls behind.
            FetchQueueBackoffMs = 5,
        };
        using var consumer = new ConsumerBuilder<Ignore, Ignore>(config)
            .SetValueDeserializer(new ValueReader(onRecord))
            .Build();
        consumer.Assign(Enumerable.Range(0, partitions).Select(p => new TopicPartitionOffset(settings.Topic, p, 0)));
        while (true)
        {
            consumer.Consume(cancellationToken);
        }
    }

    /// <summary>Passes values on from librdkafka's buffer, without a copy.</summary>
    private sealed class ValueReader(RecordHandler onRecord) : IDeserializer<Ignore>
    {
        public Ignore Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
        {
            onRecord(data);
            return null!;
        }
    }

    private sealed class Publisher(TopicClient settings, Flight flight) : IPublisher
    {
        private readonly IProducer<byte[]?, byte[]>[] _producers =
            [.. Enumerable.Range(0, settings.Producers).Select(_ => Connect(settings))];

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value) =>
            _producers[number % _producers.Length].Produce(
                settings.Topic,
                new() { Key = settings.NextKey(), Value = value.ToArray() },
                report => flight.Complete(number, report.Error.IsError ? new KafkaException(report.Error) : null));

        public void Flush()
        {
        }

        private static IProducer<byte[]?, byte[]> Connect(TopicClient settings) =>
            new ProducerBuilder<byte[]?, byte[]>(new ProducerConfig
            {
                BootstrapServers = settings.Bootstrap,
                Acks = Acks.All,
                BatchSize = settings.BatchBytes,
                LingerMs = settings.LingerMs,
                CompressionType = settings.Zstd ? CompressionType.Zstd : CompressionType.None,
                SocketNagleDisable = true,
                DeliveryReportFields = "none",
            }).Build();
    }
}
