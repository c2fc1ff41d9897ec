using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace ClusterLog.Storage.Records;

/// <content>
/// Bytes on their way to a disk are read once, for their copy and their checksum both. The copy goes past the processor's caches: nobody
/// reads it but the device, and an ordinary store would first fetch what it overwrites.
/// </content>
internal static partial class Crc32C
{
    // Less is better left in the caches, where its neighbours in the block are.
    private const int StreamedBytesMin = 16 << 10;

    /// <summary>As <see cref="Append"/>, and copies the bytes to the start of a target that does not overlap them.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The target is shorter.</exception>
    public static unsafe uint AppendAndCopy(uint checksum, ReadOnlySpan<byte> bytes, Span<byte> target)
    {
        target = target[..bytes.Length];
        if (!Pclmulqdq.V512.IsSupported || bytes.Length < StreamedBytesMin)
        {
            bytes.CopyTo(target);
            return Append(checksum, target);
        }

        fixed (byte* from = bytes, to = target)
        {
            var first = (int)(-(nint)to & (Vector512<byte>.Count - 1));
            var end = first + ((bytes.Length - first) & -StrideBytes);
            checksum = AppendAndCopy(checksum, bytes[..first], target);
            checksum = ~FoldAndStream(~checksum, (ulong*)(from + first), (ulong*)(from + end), (ulong*)(to + first));
            return AppendAndCopy(checksum, bytes[end..], target[end..]);
        }
    }

    /// <summary><see cref="UpdateByFolding"/>, with a store of each vector to a target that is aligned to them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static unsafe uint FoldAndStream(uint crc, ulong* from, ulong* end, ulong* to)
    {
        const int StrideWords = StrideBytes / sizeof(ulong);
        var shift = StrideShift;
        var first = Stream(from, to, 0) ^ Vector512.CreateScalar<ulong>(crc);
        var (second, third, fourth) = (Stream(from, to, 1), Stream(from, to, 2), Stream(from, to, 3));
        for (from += StrideWords, to += StrideWords; from < end; from += StrideWords, to += StrideWords)
        {
            first = Fold(first, shift, Stream(from, to, 0));
            second = Fold(second, shift, Stream(from, to, 1));
            third = Fold(third, shift, Stream(from, to, 2));
            fourth = Fold(fourth, shift, Stream(from, to, 3));
        }

        // Such stores are in no order with others until then.
        Sse.StoreFence();
        return ReduceStride([first, second, third, fourth]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe Vector512<ulong> Stream(ulong* from, ulong* to, int vector)
    {
        var words = Vector512.Load(from + (vector * Vector512<ulong>.Count));
        words.StoreAlignedNonTemporal(to + (vector * Vector512<ulong>.Count));
        return words;
    }
}
