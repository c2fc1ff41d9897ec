namespace ClusterLog.Replication.Shards;

/// <summary>
/// The replicas of a shard that have lazy work: a segment flush, a checkpoint or a trim. They are visited in turns.
/// Flushes that are due only by age are rationed, because each costs an fsync however little it writes, and thousands
/// of them would delay the flushes that free memory or WAL files. Owned by the shard.
/// </summary>
internal sealed class MaintenanceQueue(ShardPacing pacing)
{
    /// <summary>A shard under load starts this many times fewer flushes by age.</summary>
    private const int LoadFactor = 8;

    private readonly Queue<Replica> _queue = new();

    /// <summary>Queues a replica if it has lazy work and is not queued yet.</summary>
    public void Note(Replica replica)
    {
        if (!replica.IsMaintained && replica.NeedsMaintenance)
        {
            replica.IsMaintained = true;
            _queue.Enqueue(replica);
        }
    }

    /// <summary>Visits the next replicas. Called about once a second.</summary>
    public void Run(long nowMilliseconds, bool isUnderLoad)
    {
        var flushesLeft = Math.Max(1, pacing.AgedFlushesPerSecondMax / (isUnderLoad ? LoadFactor : 1));
        for (var left = Math.Min(_queue.Count, pacing.MaintainedPerSecondMax); left > 0; left--)
        {
            var replica = _queue.Dequeue();
            var flushesByAge = flushesLeft > 0 && !replica.IsStopped && replica.Log.IsFlushDueByAge(nowMilliseconds);
            flushesLeft -= flushesByAge ? 1 : 0;
            Shard.Guard(
                replica,
                (Now: nowMilliseconds, FlushesByAge: flushesByAge),
                static (due, visit) => due.Maintain(visit.Now, visit.FlushesByAge));
            replica.IsMaintained = false;
            Note(replica);
        }
    }
}
