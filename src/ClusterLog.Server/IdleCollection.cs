namespace ClusterLog.Server;

/// <summary>
/// Returns the garbage of a burst to the system. Only allocations trigger a GC, so an idle broker would keep it.
/// </summary>
internal sealed class IdleCollection
{
    /// <summary>A process that allocates more in one interval is busy.</summary>
    private const long IdleBytesMax = 8 << 20;

    /// <summary>Less growth than this is not worth a pause.</summary>
    private const long GrowthBytesMin = 128 << 20;

    /// <summary>Compacting more small objects than this could delay heartbeats.</summary>
    private const long CompactedBytesMax = 64 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long _allocatedBytes;
    private long _lowestBytes;

    public static ITimer Start(TimeProvider time)
    {
        var collection = new IdleCollection();
        return time.CreateTimer(_ => collection.Tick(), null, Interval, Interval);
    }

    /// <summary>True once after the heap has grown, as soon as an interval has had few allocations.</summary>
    public bool IsDue(long allocatedBytes, long committedBytes)
    {
        var isIdle = allocatedBytes - _allocatedBytes < IdleBytesMax;
        var isDue = isIdle && committedBytes - _lowestBytes > GrowthBytesMin;
        _allocatedBytes = allocatedBytes;
        _lowestBytes = isDue ? committedBytes : Math.Min(_lowestBytes, committedBytes);
        return isDue;
    }

    private void Tick()
    {
        var heap = GC.GetGCMemoryInfo();
        if (!IsDue(GC.GetTotalAllocatedBytes(), heap.TotalCommittedBytes))
        {
            return;
        }

        // Only the aggressive mode frees pages at once. After a background GC, later ones free them gradually.
        var isQuick = heap.GenerationInfo[GC.MaxGeneration].SizeAfterBytes < CompactedBytesMax;
        var mode = isQuick ? GCCollectionMode.Aggressive : GCCollectionMode.Forced;
        GC.Collect(GC.MaxGeneration, mode, blocking: isQuick, compacting: isQuick);
    }
}
