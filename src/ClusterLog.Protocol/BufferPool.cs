using System.Buffers;
using System.Numerics;

namespace ClusterLog.Protocol;

/// <summary>
/// The pool for buffers whose size a client chooses. The runtime's pool keeps an array of each size for each thread,
/// even when the heap is full. This one keeps large arrays only until the next full GC. Thread safe.
/// </summary>
internal sealed class BufferPool : ArrayPool<byte>
{
    private const int SmallBytesMax = 2 << 20;
    private const int LargeArraysMax = 32;

    /// <summary>A size of its own for the largest records, which are just above a power of two.</summary>
    private const int LargestRecordBytes = ProtocolLimits.LargeFrameBytesMax;

    private readonly Lock _gate = new();
    private readonly WeakReference[] _large =
        [.. Enumerable.Range(0, LargeArraysMax).Select(static _ => new WeakReference(null))];

    public static BufferPool Bytes { get; } = new();

    public override byte[] Rent(int minimumLength)
    {
        if (minimumLength is <= SmallBytesMax or > 1 << 30)
        {
            return Shared.Rent(minimumLength);
        }

        var length = (int)BitOperations.RoundUpToPowerOf2((uint)minimumLength);
        if (minimumLength <= LargestRecordBytes)
        {
            length = Math.Min(length, LargestRecordBytes);
        }

        lock (_gate)
        {
            foreach (var slot in _large)
            {
                if (slot.Target is byte[] array && array.Length == length)
                {
                    slot.Target = null;
                    return array;
                }
            }
        }

        return GC.AllocateUninitializedArray<byte>(length);
    }

    public override void Return(byte[] array, bool clearArray = false)
    {
        if (array.Length <= SmallBytesMax)
        {
            Shared.Return(array, clearArray);
        }
        else if (!clearArray)
        {
            lock (_gate)
            {
                Array.Find(_large, static slot => !slot.IsAlive)?.Target = array;
            }
        }
    }
}
