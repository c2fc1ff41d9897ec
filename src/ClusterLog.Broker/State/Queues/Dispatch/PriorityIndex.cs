using System.Numerics;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues.Dispatch;

/// <summary>
/// Where the last batch with each priority above 0 ends in a partition, so that a lease waits for the sorter only if
/// it could find something more urgent. Every replica keeps it in memory. Owned by the shard of the partition.
/// </summary>
internal sealed class PriorityIndex
{
    private readonly long[] _ends = new long[DeliveryAttributes.PriorityMax + 1];
    private volatile bool _isUnused;

    /// <summary>All records from this offset on have priority 0.</summary>
    public long End { get; private set; }

    /// <summary>Whether the leader knows that no unfinished record has a priority. Read from any thread.</summary>
    public bool IsUnused
    {
        get => _isUnused;
        set => _isUnused = value;
    }

    /// <summary>No record from this offset on has the priority.</summary>
    public long EndOf(int priority) => _ends[priority];

    /// <summary>The records below an offset came with a checkpoint, and may have any priority.</summary>
    public void AddUnknown(long end) => Add(uint.MaxValue, end);

    /// <summary>Notes a committed batch.</summary>
    /// <param name="priorities">A bit for each priority in it.</param>
    /// <param name="end">The offset after it.</param>
    public void Add(uint priorities, long end)
    {
        for (priorities &= ~1u; priorities != 0; priorities &= priorities - 1)
        {
            _ends[BitOperations.TrailingZeroCount(priorities)] = End = end;
            IsUnused = false;
        }
    }
}
