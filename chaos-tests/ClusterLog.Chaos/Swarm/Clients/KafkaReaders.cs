using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Kafka.Tests.Shares;
using Confluent.Kafka;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>librdkafka's consumers of every kind.</summary>
internal static class KafkaReaders
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(300);

    public static Task JoinClassicAsync(Reader reader, CancellationToken cancellationToken) =>
        JoinAsync(reader, Classic(PartitionAssignmentStrategy.Range), cancellationToken);

    public static Task JoinCooperativeAsync(Reader reader, CancellationToken cancellationToken) =>
        JoinAsync(reader, Classic(PartitionAssignmentStrategy.CooperativeSticky), cancellationToken);

    /// <summary>With the protocol of KIP-848.</summary>
    public static Task JoinConsumerAsync(Reader reader, CancellationToken cancellationToken) =>
        JoinAsync(reader, new ConsumerConfig { GroupProtocol = GroupProtocol.Consumer }, cancellationToken);

    /// <summary>A new group that stops at the end of its assigned partitions, as <c>kcat -G -e</c> does.</summary>
    public static Task ReadToEndAsync(Reader reader, CancellationToken cancellationToken) =>
        KafkaSender.OnThreadAsync(() =>
        {
            using var consumer = Subscribe(reader, new ConsumerConfig { EnablePartitionEof = true });
            var ended = new HashSet<TopicPartition>();
            while (ended.Count == 0 || !ended.IsSupersetOf(consumer.Assignment))
            {
                var result = consumer.Consume(cancellationToken);
                if (result.IsPartitionEOF)
                {
                    ended.Add(result.TopicPartition);
                }
                else
                {
                    Take(reader, result);
                }
            }

            consumer.Close();
        });

    public static async Task ShareAsync(Reader reader, CancellationToken cancellationToken)
    {
        var config = KafkaSender.Configure(reader.Lane);
        config.Set("group.id", reader.Name);
        config.Set("log_level", "0");
        config.SocketTimeoutMs = (int)LaneContext.RequestTimeout.TotalMilliseconds;
        var consumer = new ShareConsumer(config, reader.Topic);
        try
        {
            await KafkaSender.OnThreadAsync(() =>
            {
                while (!cancellationToken.IsCancellationRequested)
                {
                    Settle(reader, consumer, consumer.Poll(PollTime));
                }
            });
        }
        finally
        {
            // librdkafka's close can wait forever, without a request under way.
            await KafkaSender.OnThreadAsync(consumer.Dispose)
                .WaitAsync(LaneContext.RequestTimeout, reader.Lane.Time, CancellationToken.None);
        }
    }

    private static void Settle(Reader reader, ShareConsumer consumer, ShareRecord[] records)
    {
        foreach (var record in records)
        {
            // The client allows no further poll while a record has no answer, so a stall is a release too.
            var verdict = reader.Take(record.Value, position: new Position(record.Partition, record.Offset)) switch
            {
                Handling.Accept => ShareVerdict.Accept,
                Handling.Reject => ShareVerdict.Reject,
                _ => ShareVerdict.Release,
            };
            consumer.Acknowledge(record, verdict);
        }

        if (records.Length > 0)
        {
            consumer.Commit(LaneContext.RequestTimeout);
        }
    }

    private static ConsumerConfig Classic(PartitionAssignmentStrategy strategy) =>
        new() { PartitionAssignmentStrategy = strategy, SessionTimeoutMs = 10_000, HeartbeatIntervalMs = 1_000 };

    private static Task JoinAsync(Reader reader, ConsumerConfig protocol, CancellationToken cancellationToken) =>
        KafkaSender.OnThreadAsync(() =>
        {
            using var consumer = Subscribe(reader, protocol);
            try
            {
                while (true)
                {
                    var result = consumer.Consume(cancellationToken);
                    Take(reader, result);
                    if (MustStoreOffsets(reader.Lane))
                    {
                        consumer.StoreOffset(result);
                    }

                    reader.MaybeStallAsync(cancellationToken).Wait(cancellationToken);
                    if (reader.DrawsSeek())
                    {
                        consumer.Seek(new TopicPartitionOffset(result.TopicPartition, Offset.Beginning));
                    }
                }
            }
            finally
            {
                consumer.Close();
            }
        });

    private static IConsumer<string?, string> Subscribe(Reader reader, ConsumerConfig particular)
    {
        var config = new ConsumerConfig(KafkaSender.Configure(reader.Lane))
        {
            GroupId = reader.Name,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = reader.Commits,
            AutoCommitIntervalMs = 500,
            EnableAutoOffsetStore = !MustStoreOffsets(reader.Lane),
            CheckCrcs = true,
        };
        var consumer = new ConsumerBuilder<string?, string>(config.Concat(particular))
            .SetLogHandler(static (_, _) => { })
            .Build();
        consumer.Subscribe(reader.Topic);
        return consumer;
    }

    // While it closes, librdkafka drops the records that it has fetched, but stores the offsets of the transaction
    // markers between them.
    private static bool MustStoreOffsets(LaneContext lane) =>
        lane.Traits.HasFlag(Traits.Transactions) && !lane.HasEmptyMarkers;

    private static void Take(Reader reader, ConsumeResult<string?, string> result) =>
        reader.Take(result.Message.Value, result.Message.Key, new Position(result.Partition, result.Offset));
}
