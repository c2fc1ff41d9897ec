using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Producers;

/// <summary>
/// Keeps the producers that all partitions of a broker remember within a memory budget. Above it, the partitions that
/// this broker leads evict their idle producers, those with the most producers first.
/// </summary>
/// <remarks>
/// Producers have no timestamps. Each partition's end is marked instead: a producer that has not written past the mark
/// after <see cref="IdleTime"/> is idle. Only this broker's monotonic clock is used.
/// </remarks>
internal sealed class ProducerEvictor(IShardSet shards, long bytesMax, TimeProvider time, ILogger logger)
{
    /// <summary>The average memory of a producer in one partition.</summary>
    public const int ProducerBytes = 200;

    /// <summary>Far longer than clients retry by default, so that retries are still deduplicated.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(15);

    /// <summary>An eviction wakes its partition, so not all of them evict at once.</summary>
    private const int PartitionsPerRoundMax = 1_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private Queue<Mark> _marks = new();
    private long _markedAt;

    public Rounds CreateRounds() => new(Interval, time, _ => RunOnceAsync(), logger.ProducerEvictorFailed);

    public async Task RunOnceAsync()
    {
        var producers = (await shards.AskAllAsync(CountProducers)).Sum();
        var excess = producers - (bytesMax / ProducerBytes);
        if (excess <= 0)
        {
            return;
        }

        if (_marks.Count == 0)
        {
            var marks = (await shards.AskAllAsync(MarkPartitions)).SelectMany(static shard => shard);
            _marks = new(marks.OrderByDescending(static mark => mark.Producers));
            _markedAt = time.GetTimestamp();
            if (_marks.Count > 0)
            {
                logger.ProducersAboveBudget(producers, bytesMax, IdleTime.TotalMinutes);
            }
        }
        else if (time.GetElapsedTime(_markedAt) >= IdleTime)
        {
            Evict(excess);
        }
    }

    private static long CountProducers(Shard shard) =>
        shard.Replicas.Sum(static replica => (long)((replica.Machine as Partition)?.Producers.Count ?? 0));

    // Followers are marked too, because they may lead by then.
    private static List<Mark> MarkPartitions(Shard shard)
    {
        List<Mark> marks = [];
        foreach (var replica in shard.Replicas)
        {
            if (replica.Machine is Partition partition && partition.Producers.Count > 1)
            {
                marks.Add(new(partition.Address.Group, partition.HighWatermark, partition.Producers.Count));
            }
        }

        return marks;
    }

    // The estimate assumes that every producer is idle. If too few were, the next round continues.
    private void Evict(long excess)
    {
        for (var posted = 0; excess > 0 && posted < PartitionsPerRoundMax && _marks.TryDequeue(out var mark); posted++)
        {
            shards.Post(mark.Group, mark);
            excess -= mark.Producers - 1;
        }
    }

    private sealed record Mark(GroupId Group, long Offset, int Producers) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(Group) is { IsStopped: false, Machine: Partition partition } replica)
            {
                shard.Touch(replica);
                new EvictProducersCommand(Offset).Propose(partition);
            }
        }

        public void Abandon()
        {
            // Nobody waits for it.
        }
    }
}
