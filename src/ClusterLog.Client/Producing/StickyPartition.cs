namespace ClusterLog.Client.Producing;

/// <summary>
/// The partition that a topic's records go to when nothing else says where: few large batches cost less than many small ones. Each has
/// its turn until its batch is closed. Kafka's KIP-480 has the idea, and KIP-794 why that is not enough without a linger. Thread safe.
/// </summary>
/// <param name="first">The partition to begin with.</param>
/// <param name="time">The clock.</param>
internal sealed class StickyPartition(int first, TimeProvider time)
{
    /// <summary>
    /// A batch that leaves with room to spare ends no turn that is shorter. Without a linger, records that follow each other closely
    /// would else each find a partition with nothing in flight, and cost a commit of their own however far the brokers are behind.
    /// </summary>
    public static readonly TimeSpan TurnMin = TimeSpan.FromMilliseconds(5);

    private int _partition = first;
    private long _since = time.GetTimestamp();

    private int Partition => Volatile.Read(ref _partition);

    /// <summary>Whose turn it is. Health is checked before each batch and after the sender has run, not for each record.</summary>
    public int Choose(PartitionSender[] senders)
    {
        // The topic may have been re-created with fewer partitions.
        var seen = Partition;
        var current = Math.Min(seen, senders.Length - 1);
        if (senders[current].Accumulator.HasOpenBatch && !senders[current].TakeHealthCheck())
        {
            return current;
        }

        var best = FindHealthiest(senders, current);
        Interlocked.CompareExchange(ref _partition, best, seen);
        return best;
    }

    /// <summary>A partition's batch takes no more records. If that ends its turn, the next healthy partition has one.</summary>
    /// <param name="closed">The partition.</param>
    /// <param name="isDue">Whether the batch leaves since it has waited enough, and not since it is full or flushed.</param>
    /// <param name="senders">The topic's partitions.</param>
    public void OnBatchClosed(int closed, bool isDue, PartitionSender[] senders)
    {
        if (Partition != closed || closed >= senders.Length || (isDue && time.GetElapsedTime(Volatile.Read(ref _since)) < TurnMin))
        {
            return;
        }

        var next = FindHealthiest(senders, (closed + 1) % senders.Length);
        Volatile.Write(ref _since, time.GetTimestamp());
        Interlocked.CompareExchange(ref _partition, next, closed);
    }

    private static int FindHealthiest(PartitionSender[] senders, int first)
    {
        var (best, bestHealth) = (first, senders[first].GetHealth());
        for (var i = 1; i < senders.Length && bestHealth != PartitionHealth.Healthy; i++)
        {
            var candidate = (first + i) % senders.Length;
            if (senders[candidate].GetHealth() is var health && health < bestHealth)
            {
                (best, bestHealth) = (candidate, health);
            }
        }

        return best;
    }
}
