namespace ClusterLog.Replication.Shards;

internal static class QueueExtensions
{
    /// <summary>The capacity that a queue gets with its first item.</summary>
    private const int FirstCapacity = 4;

    /// <summary>
    /// Frees the array of a queue that has grown. The first one stays: replacing it at each wake-up of a group would
    /// fill the oldest GC generation with garbage.
    /// </summary>
    public static void TrimIfGrown<T>(this Queue<T> queue)
    {
        if (queue.Capacity > FirstCapacity)
        {
            queue.TrimExcess();
        }
    }
}
