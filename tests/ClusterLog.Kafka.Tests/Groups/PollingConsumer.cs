using System.Collections.Concurrent;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>A subscribed consumer that polls on its own thread and commits every record.</summary>
internal sealed class PollingConsumer : IAsyncDisposable
{
    private readonly Task _polling;
    private volatile bool _isStopping;

    /// <summary>The strategy is a classic assignor, or "consumer" for KIP-848.</summary>
    public PollingConsumer(KafkaCluster cluster, string group, string topic, string strategy, params string[] settings)
    {
        string[] protocol = strategy == "consumer" ? ["group.protocol=consumer"] : [$"partition.assignment.strategy={strategy}", "heartbeat.interval.ms=100"];
        var consumer = new ConsumerBuilder<string?, string?>(cluster.Config(
                [$"group.id={group}", "auto.offset.reset=earliest", "auto.commit.interval.ms=50", "fetch.wait.max.ms=50", .. protocol, .. settings]))
            .SetPartitionsRevokedHandler((_, partitions) => { Revoked += partitions.Count; })
            .Build();
        consumer.Subscribe(topic);
        _polling = Task.Factory.StartNew(() => Poll(consumer), Cancelled, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public ConcurrentQueue<string?> Values { get; } = [];

    public List<TopicPartition> Assignment { get; private set; } = [];

    /// <summary>Partitions revoked or lost so far.</summary>
    public int Revoked { get; private set; }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _polling;
    }

    private void Poll(IConsumer<string?, string?> consumer)
    {
        using (consumer)
        {
            while (!_isStopping)
            {
                if (consumer.Consume(20) is { } record)
                {
                    Values.Enqueue(record.Message.Value);
                }

                Assignment = consumer.Assignment;
            }

            consumer.Close();
        }
    }
}
