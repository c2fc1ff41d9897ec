namespace ClusterLog.Server;

/// <summary>
/// Starts a background GC when a large heap has grown by an eighth. The runtime waits for up to half, which matters
/// with tens of thousands of replicas. A higher <c>System.GC.ConserveMemory</c> would collect sooner too, but also
/// compact sooner, and compacting stops every thread.
/// </summary>
internal sealed class GrowthCollection
{
    /// <summary>Less growth than this is not worth a full collection.</summary>
    private const long GrowthBytesMin = 48 << 20;

    private const int LargeObjectHeap = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long _lowestBytes;

    public static ITimer Start(TimeProvider time)
    {
        var collection = new GrowthCollection();
        return time.CreateTimer(_ => collection.Tick(), null, Interval, Interval);
    }

    /// <summary>True once each time that the old objects have outgrown their lowest size since the last time.</summary>
    public bool IsDue(long oldBytes)
    {
        var allowedGrowth = _lowestBytes / 8;
        var isLarge = allowedGrowth >= GrowthBytesMin;
        var hasGrown = oldBytes - _lowestBytes > allowedGrowth;
        _lowestBytes = hasGrown ? oldBytes : Math.Min(_lowestBytes, oldBytes);
        return isLarge && hasGrown;
    }

    private void Tick()
    {
        // Pinned payload blocks are left out: they are pooled, and have a budget of their own.
        var generations = GC.GetGCMemoryInfo().GenerationInfo;
        if (IsDue(UsedBytes(generations[GC.MaxGeneration]) + UsedBytes(generations[LargeObjectHeap])))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    private static long UsedBytes(GCGenerationInfo generation) =>
        generation.SizeAfterBytes - generation.FragmentationAfterBytes;
}
