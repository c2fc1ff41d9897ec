using System.Numerics;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Payloads;

/// <summary>
/// The buffers that segments are read into, in lengths that are powers of two. Unlike the runtime's pool of arrays it keeps none for each
/// thread, and gives the system back what a rush of readers has left behind. Thread safe.
/// </summary>
internal sealed class ReadMemory
{
    /// <summary>The shortest buffer: most of it is whole pages.</summary>
    public const int BufferBytesMin = 16 << 10;

    // A length of its own for the largest records, which are just above a power of two.
    private const int LargestRecordBytes = 18 << 20;

    private readonly SurplusBlocks<byte[]> _freeForLargest = new(ReleasePages);

    // By the logarithm of their length.
    private readonly SurplusBlocks<byte[]>[] _free = [.. Enumerable.Range(0, 31).Select(static _ => new SurplusBlocks<byte[]>(ReleasePages))];
    private long _usedBytes;

    /// <summary>Bytes of buffers that are rented.</summary>
    public long UsedBytes => Interlocked.Read(ref _usedBytes);

    /// <summary>Bytes of buffers that wait to be used again, and have their pages.</summary>
    public long FreeBytes => _free.Select(static (free, log) => (long)free.ResidentCount << log).Sum()
        + ((long)_freeForLargest.ResidentCount * LargestRecordBytes);

    /// <summary>A buffer of at least so many bytes, up to 1 GiB, with anything in it.</summary>
    public byte[] Rent(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, 1 << (_free.Length - 1));
        var length = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(bytes, BufferBytesMin));
        if (bytes <= LargestRecordBytes)
        {
            length = Math.Min(length, LargestRecordBytes);
        }

        var free = FreeOf(length);
        var buffer = free.TakeResident() ?? free.TakeReleased() ?? GC.AllocateUninitializedArray<byte>(length, pinned: true);
        Interlocked.Add(ref _usedBytes, length);
        return buffer;
    }

    /// <summary>Takes back what was rented, once; nobody touches it any more.</summary>
    public void Return(byte[] buffer)
    {
        Interlocked.Add(ref _usedBytes, -buffer.Length);
        FreeOf(buffer.Length).Add(buffer);
    }

    /// <summary>Gives the system the pages of buffers that were not needed since the last call. To be called now and then.</summary>
    public void Trim()
    {
        Array.ForEach(_free, static free => free.Trim());
        _freeForLargest.Trim();
    }

    private SurplusBlocks<byte[]> FreeOf(int length) =>
        length == LargestRecordBytes ? _freeForLargest : _free[BitOperations.Log2((uint)length)];

    private static unsafe void ReleasePages(byte[] buffer)
    {
        fixed (byte* start = buffer)
        {
            PageAdvice.Release(start, buffer.Length);
        }
    }
}
