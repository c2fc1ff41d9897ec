using System.Globalization;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <content>The records that are work for somebody, and the letters of those that were given up.</content>
internal sealed partial class ClusterWorkload
{
    /// <summary>How the names of topics for dead letters end.</summary>
    public const string LettersSuffix = ".dead";

    private readonly Dictionary<(PlannedSubscription Subscription, GroupId Group), QueueHistory> _queues = [];
    private readonly Dictionary<GroupId, long> _drainedTo = [];

    /// <summary>Nothing is left to do, nor comes any more.</summary>
    public bool AreQueuesDrained { get; private set; }

    /// <summary>What became of a partition's records that are work.</summary>
    public QueueHistory QueueOf(PlannedSubscription subscription, GroupId group)
    {
        if (!_queues.TryGetValue((subscription, group), out var history))
        {
            _queues.Add((subscription, group), history = new QueueHistory(subscription, group));
        }

        return history;
    }

    private string? MissingWork(World world)
    {
        if (!AreQueuesDrained && MissingDrain(world) is { } missing)
        {
            return missing;
        }

        if (!AreQueuesDrained)
        {
            AreQueuesDrained = true;
            _workers.ForEach(static worker => worker.LetGo());
        }

        return _workers.Find(static worker => !worker.IsSettled) is { } worker
            ? $"worker {worker.Plan.Number} has no answer for the last that it had"
            : null;
    }

    private string? MissingDrain(World world)
    {
        foreach (var (_, subscription, partition) in Worked(Newest(world)))
        {
            if (FindLeader(world, partition.Group) is not { Machine: Partition machine })
            {
                return $"{partition} has no leader";
            }

            var queue = machine.Queues.Table.Find(subscription.Id);
            var next = queue?.Next ?? machine.StartOffset;
            if (next < machine.HighWatermark)
            {
                return $"nobody has asked for '{subscription.Name}' since offset {next} of {partition}, which ends at {machine.HighWatermark}";
            }

            if (queue?.Aside.First is { } aside)
            {
                return $"of '{subscription.Name}' {queue.Aside.Count} records of {partition} were never handed out, the first at offset {aside}";
            }

            if (queue?.Runs.InOrder.FirstOrDefault() is { } first)
            {
                return $"of '{subscription.Name}' {queue.Runs.Records} records of {partition} are outstanding, the first ones as {first}";
            }

            // What a request brings that was given up long ago is nobody's any more.
            _drainedTo[partition.Group] = next;
        }

        return null;
    }

    private static bool IsOfLetters(PartitionInfo partition) => partition.Topic.EndsWith(LettersSuffix, StringComparison.Ordinal);

    private void JudgeWork(World world)
    {
        var newest = Newest(world);
        foreach (var (plan, subscription, partition) in Worked(newest))
        {
            var letters = new Dictionary<long, int>();
            if (newest.FindPartition(subscription.Settings.DeadLetterTopic, 0) is { } dead
                && FindLeader(world, dead.Group) is { } postman)
            {
                foreach (var entry in ReadEntries(postman, 0))
                {
                    CountLetters(entry, partition, letters);
                }
            }

            world.Statistics.DeadLetters += letters.Count;
            if (FindLeader(world, partition.Group) is { Machine: Partition machine } leader)
            {
                var end = _drainedTo[partition.Group];
                QueueOf(plan, partition.Group).Check(
                    partition.Config.DeletesAcked ? FindWork(partition.Group, end) : ReadWork(leader, machine.StartOffset, end), letters);
            }
        }
    }

    private SortedDictionary<long, WorkloadRecord> ReadWork(Replica leader, long start, long end)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        foreach (var entry in ReadEntries(leader, start))
        {
            WorkloadRecord.Read(entry.Payload, records);
        }

        var expired = ((Partition)leader.Machine).Freed;
        return new(records.Where(record => record.Key >= start && record.Key < end && !expired.Contains(record.Key)).ToDictionary());
    }

    /// <summary>All that ever was: where only records that are done are deleted, each must have been.</summary>
    private SortedDictionary<long, WorkloadRecord> FindWork(GroupId group, long end)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        for (var offset = 0L; offset < end && Checker.GroupOf(group).FindOffset(offset) is { } entry; offset = entry.NextOffset)
        {
            WorkloadRecord.Read(entry.Payload, records);
        }

        return new(records);
    }

    private static void CountLetters(LogEntry entry, PartitionInfo from, Dictionary<long, int> letters)
    {
        var opened = RecordBatchReader.TryOpen(entry.Payload, out var reader);
        while (opened.IsValid && reader.TryRead(out var letter))
        {
            var headers = letter.Headers.ToDictionary(
                static header => header.Key, static header => Encoding.UTF8.GetString(header.Value!.Value.Span));
            var reason = headers["clusterlog.failed.reason"];
            var exception = headers.GetValueOrDefault("clusterlog.failed.exception");
            TransactionHistory.Require(
                !reason.StartsWith("at lease", StringComparison.Ordinal) || exception == reason,
                Invariant.LettersKeepExceptions,
                $"the letter of a record that died {reason} has the exception '{exception}'");
            if (headers["clusterlog.failed.topic"] == from.Topic
                && headers["clusterlog.failed.partition"] == from.Partition.ToString(CultureInfo.InvariantCulture))
            {
                var offset = long.Parse(headers["clusterlog.failed.offset"], CultureInfo.InvariantCulture);
                letters[offset] = letters.GetValueOrDefault(offset) + 1;
            }
        }
    }

    /// <summary>The partitions that have workers, with their subscription.</summary>
    private IEnumerable<(PlannedSubscription Plan, SubscriptionInfo Subscription, PartitionInfo Partition)> Worked(
        MetadataSnapshot snapshot)
    {
        foreach (var (subscription, topic, partition) in Plan.Workers
            .Select(static worker => (worker.Subscription, worker.Topic, worker.Partition)).Distinct())
        {
            yield return (subscription, snapshot.Subscriptions[subscription.Name], snapshot.FindPartition(topic, partition)!);
        }
    }
}
