using System.Numerics;

namespace ClusterLog.Broker.Controllers.Compaction.Keys;

/// <summary>
/// The sizes of a key store, as the powers of two that FASTER requires. A checkpoint is only valid with the layout that wrote it, and
/// FASTER does not check that.
/// </summary>
/// <param name="BucketBits">Hash buckets of 64 bytes: a quarter of the memory, at most 1 GiB.</param>
/// <param name="MemoryBits">Bytes of the log in memory: half of the memory.</param>
/// <param name="PageBits">Bytes of a log page, at most 32 MiB.</param>
/// <param name="SegmentBits">Bytes of a log file.</param>
internal readonly record struct KeyStoreLayout(int BucketBits, int MemoryBits, int PageBits, int SegmentBits)
{
    /// <summary>The memory setting in effect.</summary>
    public long MemoryBytes => 2L << MemoryBits;

    /// <summary>Limits the setting to half of the available memory and rounds it down to a power of two, at least 1 MiB.</summary>
    public static KeyStoreLayout For(long memoryBytes, long availableBytes)
    {
        var bits = Math.Max(20, BitOperations.Log2((ulong)Math.Min(memoryBytes, availableBytes / 2)));
        return new(BucketBits: Math.Min(bits - 8, 24), MemoryBits: bits - 1, PageBits: Math.Min(bits - 6, 25), SegmentBits: 26);
    }
}
