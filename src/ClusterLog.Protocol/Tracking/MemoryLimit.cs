namespace ClusterLog.Protocol.Tracking;

/// <summary>The memory of a server process, of which each budget of its brokers is a share.</summary>
/// <param name="HeapBytes">The GC's hard limit, which is 75% of a container's memory, or the machine's memory.</param>
/// <param name="Brokers">How many brokers share it.</param>
internal sealed record MemoryLimit(long HeapBytes, int Brokers = 1)
{
    /// <summary>
    /// The heap per broker from which every budget has its full size. Together they fit the heap from
    /// <see cref="ThroughputBytes"/> on. They are rarely all in use, which leaves room for metadata and garbage.
    /// </summary>
    public const long AmpleBytes = 6L << 30;

    /// <summary>Budgets that decide throughput get larger shares: they are full in a container of 2 GiB.</summary>
    public const long ThroughputBytes = 1536 * MiB;

    private const long MiB = 1 << 20;

    /// <summary>Set by the server before its brokers start. Brokers inside other programs have full budgets.</summary>
    public static MemoryLimit Process { get; set; } = new(long.MaxValue);

    /// <summary>Shrinks a budget in proportion to the heap, in whole MiB.</summary>
    /// <param name="fullBytes">Its size with ample memory, which it never exceeds.</param>
    /// <param name="bytesMin">What it needs to work, such as room for the largest request.</param>
    /// <param name="ampleBytes">The heap per broker below which it shrinks.</param>
    public int Share(long fullBytes, long bytesMin, long ampleBytes = AmpleBytes)
    {
        var heapBytes = HeapBytes / Brokers;
        var bytes = heapBytes >= ampleBytes ? fullBytes : fullBytes / MiB * heapBytes / ampleBytes * MiB;
        return checked((int)Math.Min(fullBytes, Math.Max(bytes, bytesMin)));
    }
}
