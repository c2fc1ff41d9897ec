using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>Delayed records of a queue that workers will want before long.</summary>
/// <param name="Partition">The partition, which is led here.</param>
/// <param name="Records">In no order; the list is the receiver's.</param>
/// <param name="RecordBytes">What a record of the partition has, on average.</param>
internal sealed record DueSoon(PartitionInfo Partition, List<SortedRecord> Records, long RecordBytes)
{
    /// <summary>How long before their time records are read. It is more than workers wait at a time, whose questions start it.</summary>
    public static readonly TimeSpan Lead = TimeSpan.FromSeconds(40);

    /// <summary>What an excerpt has for a record beside the record itself, about.</summary>
    private const int OverheadBytes = 16;

    /// <summary>As many as have about so many bytes, those that are due first; by offset.</summary>
    public List<SortedRecord> Earliest(long bytesMax)
    {
        var count = bytesMax / (RecordBytes + OverheadBytes);
        if (count < Records.Count)
        {
            Records.Sort(static (one, other) => one.Rank.CompareTo(other.Rank));
            Records.RemoveRange((int)count, Records.Count - (int)count);
        }

        Records.Sort(static (one, other) => one.Offset.CompareTo(other.Offset));
        return Records;
    }
}
