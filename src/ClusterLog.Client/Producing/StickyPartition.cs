using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

/// <summary>
/// The partition that a topic's records go to when nothing else says where: few large batches cost less than many small ones. Each has
/// its turn until its batch is closed. Kafka's KIP-480 has the idea, and KIP-794 why that is not enough without a linger. Thread safe.
/// </summary>
/// <param name="topic">The topic.</param>
/// <param name="first">The partition to begin with.</param>
/// <param name="metadata">Tells which partitions have a leader.</param>
/// <param name="time">The clock.</param>
internal sealed class StickyPartition(string topic, int first, MetadataCache metadata, TimeProvider time)
{
    /// <summary>
    /// A batch that leaves with room to spare ends no turn that is shorter. Without a linger, records that follow each other closely
    /// would else each find a partition with nothing in flight, and cost a commit of their own however far the brokers are behind.
    /// </summary>
    public static readonly TimeSpan TurnMin = TimeSpan.FromMilliseconds(5);

    private int _partition = first;
    private long _since = time.GetTimestamp();

    /// <summary>Whose turn it is.</summary>
    public int Partition => Volatile.Read(ref _partition);

    /// <summary>A partition's batch takes no more records. If that ends its turn, the next partition with a leader has one.</summary>
    /// <param name="closed">The partition.</param>
    /// <param name="isDue">Whether the batch leaves since it has waited enough, and not since it is full or flushed.</param>
    /// <param name="partitionCount">How many partitions records can be sent to.</param>
    public void OnBatchClosed(int closed, bool isDue, int partitionCount)
    {
        if (Partition != closed || closed >= partitionCount || (isDue && time.GetElapsedTime(Volatile.Read(ref _since)) < TurnMin))
        {
            return;
        }

        var next = (closed + 1) % partitionCount;
        var snapshot = metadata.Current;
        while (next != closed && snapshot.FindLeader(new TopicPartition(topic, next)) is null)
        {
            next = (next + 1) % partitionCount;
        }

        Volatile.Write(ref _since, time.GetTimestamp());
        Interlocked.CompareExchange(ref _partition, next, closed);
    }

    /// <summary>Moves to partition 0 and returns it, for a topic that was created again with fewer partitions.</summary>
    public int Restart()
    {
        Volatile.Write(ref _partition, 0);
        return 0;
    }
}
