using ClusterLog.Chaos.Workloads.Kafka;
using Confluent.Kafka;

namespace ClusterLog.Chaos.Workloads.Transfers;

/// <summary>A librdkafka processor or ledger reader of the transfer workload, on its own thread.</summary>
internal sealed class KafkaTransfers(RunContext run, string name)
{
    public const string Pipeline = "kafka";

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(TransferWork.TimeoutMs);

    private readonly KafkaClients _clients = run.Settings.Kafka!;

    public Task ReadAsync(Ledger ledger, CancellationToken stop) => OnThread(() =>
    {
        using var consumer = NewConsumer().Build();
        consumer.Assign(Enumerable.Range(0, Ledger.Accounts).Select(account => new TopicPartitionOffset(run.LedgerTopic, account, 0)));
        while (!stop.IsCancellationRequested)
        {
            if (Poll(consumer) is { } record)
            {
                ledger.Add(record.Message.Value);
            }
        }
    });

    /// <summary>Ends at the first error or deliberate failure, and leaves its transaction for the successor to abort.</summary>
    public Task ProcessAsync(Func<Ledger.Booking, bool> fails, CancellationToken end) => OnThread(() =>
    {
        var inputs = new List<ConsumeResult<Ignore, byte[]>>();
        var config = new ProducerConfig(_clients.Configure(name)) { TransactionalId = name, TransactionTimeoutMs = TransferWork.TimeoutMs };
        using var producer = new ProducerBuilder<Null, byte[]>(config).SetLogHandler((_, line) => _clients.Log(run, name, line.Message)).Build();

        // An eager rebalance revokes everything, and reading resumes at the committed offsets.
        using var consumer = NewConsumer().SetPartitionsRevokedHandler((_, _) => inputs.Clear()).Build();
        try
        {
            producer.InitTransactions(Timeout);
            consumer.Subscribe(run.RecordsTopic);
            do
            {
                inputs.Clear();
                for (var started = run.Time.GetTimestamp(); run.Time.GetElapsedTime(started).TotalMilliseconds < TransferWork.CommitIntervalMs;)
                {
                    inputs.AddRange(Poll(consumer) is { } input ? [input] : []);
                }
            }
            while (!end.IsCancellationRequested && (inputs.Count == 0 || TryBook(producer, consumer.ConsumerGroupMetadata, inputs, fails)));
        }
        catch (KafkaException error)
        {
            _clients.Log(run, name, $"ends with {error.Error.Code}: {error.Message}");
        }

        consumer.Close();
    });

    private static Task OnThread(Action work) => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private bool TryBook(IProducer<Null, byte[]> producer, IConsumerGroupMetadata member, List<ConsumeResult<Ignore, byte[]>> inputs, Func<Ledger.Booking, bool> fails)
    {
        producer.BeginTransaction();
        foreach (var booking in inputs.SelectMany(static input => Ledger.Book(Pipeline, Payload.Read(input.Message.Value))))
        {
            producer.Produce(new TopicPartition(run.LedgerTopic, booking.Account), new() { Value = booking.Encode() });
            if (fails(booking))
            {
                producer.Flush(Timeout);
                return false;
            }
        }

        var offsets = inputs.GroupBy(static input => input.TopicPartition, static (partition, read) => new TopicPartitionOffset(partition, read.Last().Offset + 1));
        producer.SendOffsetsToTransaction(offsets, member, Timeout);
        producer.CommitTransaction(Timeout);
        return true;
    }

    private ConsumerBuilder<Ignore, byte[]> NewConsumer() => new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig(_clients.Configure(name))
    {
        GroupId = $"{run.Name}.kafka-transfers",
        AutoOffsetReset = AutoOffsetReset.Earliest,
        EnableAutoCommit = false,
        IsolationLevel = IsolationLevel.ReadCommitted,
        SessionTimeoutMs = 10_000,
        HeartbeatIntervalMs = 1_000,
    }).SetLogHandler((_, line) => _clients.Log(run, name, line.Message));

    private ConsumeResult<Ignore, byte[]>? Poll(IConsumer<Ignore, byte[]> consumer)
    {
        try
        {
            return consumer.Consume(100);
        }
        catch (KafkaException error)
        {
            _clients.OnError(run, name, error.Error);
            return null;
        }
    }
}
