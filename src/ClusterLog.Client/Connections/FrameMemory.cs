using System.Runtime.InteropServices;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Connections;

/// <summary>
/// The memory of frames. That of long ones may be given back, to be used again: the collector would return it to the system, and
/// to get it from there anew costs more than to fill it. Whoever keeps it instead costs no more than that. Any thread.
/// </summary>
internal static class FrameMemory
{
    // From here on the collector takes arrays for large, and frees them late.
    private const int PooledBytesMin = 85_000;

    /// <summary>So many bytes, which hold anything.</summary>
    public static Memory<byte> Rent(int count) => count < PooledBytesMin
        ? GC.AllocateUninitializedArray<byte>(count)
        : BufferPool.Bytes.Rent(count).AsMemory(0, count);

    /// <summary>Nobody reads the frame any more that this is a part of, nor any other part of it.</summary>
    public static void Return(ReadOnlyMemory<byte> part)
    {
        if (MemoryMarshal.TryGetArray(part, out var segment) && segment.Array!.Length >= PooledBytesMin)
        {
            BufferPool.Bytes.Return(segment.Array);
        }
    }
}
