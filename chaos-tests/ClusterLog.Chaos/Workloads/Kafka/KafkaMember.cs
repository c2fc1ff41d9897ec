using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Logs;
using Confluent.Kafka;

namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>
/// One librdkafka group member, on its own thread. The client exposes no epochs, so the history has times in their place: when a partition
/// was assigned, and when a commit returned. Each assignment is also a consumer for the log's checks.
/// </summary>
internal sealed class KafkaMember(RunContext run, KafkaClients clients, string group, int number, PartitionProgress progress)
{
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(500);

    private static readonly Dictionary<string, ConsumerConfig> Groups = new()
    {
        ["eager"] = Classic(PartitionAssignmentStrategy.Range),
        ["cooperative"] = Classic(PartitionAssignmentStrategy.CooperativeSticky),
        ["consumer"] = new() { GroupProtocol = GroupProtocol.Consumer },
    };

    private readonly Dictionary<int, (long AssignedAt, List<LogRecord> Records)> _partitions = [];
    private readonly RebalanceRepeats _repeats = new();
    private readonly string _name = $"kafka-{group}-{number}";

    public static IEnumerable<IWorkload> StartGroups(RunContext run, KafkaClients clients) => Groups.Keys.Select(group => new GroupWork(
        run,
        $"Kafka group {group}",
        (number, progress, leaves, token) => Task.Factory.StartNew(
            () => new KafkaMember(run, clients, group, number, progress).Run(leaves, token),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

    private static ConsumerConfig Classic(PartitionAssignmentStrategy strategy) =>
        new() { PartitionAssignmentStrategy = strategy, SessionTimeoutMs = 10_000, HeartbeatIntervalMs = 1_000 };

    private void Run(bool leaves, CancellationToken cancellationToken)
    {
        var config = new ConsumerConfig(clients.Configure(_name))
        {
            GroupId = $"{run.Name}.kafka-{group}",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            CheckCrcs = true,
        };
        using var consumer = new ConsumerBuilder<Ignore, byte[]>(config.Concat(Groups[group]))
            .SetLogHandler((_, line) => clients.Log(run, _name, line.Message))
            .SetErrorHandler((_, error) => clients.OnError(run, _name, error))
            .SetPartitionsAssignedHandler((_, assigned) => OnAssigned(assigned))
            .SetPartitionsRevokedHandler((self, _) => OnRevoked(self))
            .SetPartitionsLostHandler((_, _) => { WriteHandled(); })
            .Build();
        consumer.Subscribe(run.RecordsTopic);
        while (!cancellationToken.IsCancellationRequested)
        {
            Commit(consumer);
            for (var started = run.Time.GetTimestamp(); run.Time.GetElapsedTime(started) < CommitInterval;)
            {
                Consume(consumer);
            }
        }

        if (leaves)
        {
            consumer.Close();
        }

        WriteHandled();
    }

    private void OnAssigned(List<TopicPartition> assigned)
    {
        _repeats.OnRebalance(assigned.Select(static one => one.Partition.Value));
        assigned.ForEach(one => _partitions[one.Partition] = (run.History.Now(), []));
    }

    private void OnRevoked(IConsumer<Ignore, byte[]> consumer)
    {
        _repeats.OnRebalance(assigned: []);
        Commit(consumer);
    }

    private void Take(int partition, LogRecord record)
    {
        if (_repeats.IsRepeat(partition, record))
        {
            clients.Log(run, _name, $"a rebalance repeated offset {record.Offset} of partition {partition}");
            return;
        }

        _partitions[partition].Records.Add(record);
    }

    private void Consume(IConsumer<Ignore, byte[]> consumer)
    {
        try
        {
            if (consumer.Consume(100) is { } record)
            {
                Take(record.Partition, new(record.Offset, Payload.Read(record.Message.Value)));
            }
        }
        catch (KafkaException error)
        {
            clients.OnError(run, $"{_name} consume", error.Error);
        }
    }

    private void Commit(IConsumer<Ignore, byte[]> consumer)
    {
        var (offsets, invoked, outcome) = (WriteHandled(), run.History.Now(), Outcome.Ok);
        if (offsets.Count == 0)
        {
            return;
        }

        try
        {
            consumer.Commit(offsets);
        }
        catch (KafkaException error)
        {
            clients.OnError(run, $"{_name} commit", error.Error);
            outcome = Outcome.Unknown;
        }

        foreach (var offset in offsets)
        {
            var commit = new CommittedOffset(run.History.Now(), offset.Offset, group);
            run.History.Write(RunFunctions.Commit, RunContext.PartitionKey(offset.Partition), outcome, commit, invoked, number);
        }
    }

    /// <summary>Moves the consumed records to the history, and returns the offsets to commit.</summary>
    private List<TopicPartitionOffset> WriteHandled()
    {
        var offsets = new List<TopicPartitionOffset>();
        foreach (var (partition, (assignedAt, records)) in _partitions.Where(static one => one.Value.Records.Count > 0))
        {
            var (key, next) = (RunContext.PartitionKey(partition), records[^1].Offset + 1);
            run.History.Write(LogHistoryFormat.ToHistory(new PollOperation(assignedAt, key, records, run.History.Now(), run.History.Now())));
            run.History.Write(RunFunctions.Handle, key, Outcome.Ok, new HandledRun(assignedAt, records[0].Offset, next, group), process: number);
            progress.Reach(partition, new(next));
            offsets.Add(new(run.RecordsTopic, partition, next));
            records.Clear();
        }

        return offsets;
    }
}
