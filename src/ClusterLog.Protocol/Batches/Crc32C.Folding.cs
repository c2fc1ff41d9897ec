using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

#if STORAGE
namespace ClusterLog.Storage.Records;
#else
namespace ClusterLog.Protocol.Batches;
#endif

/// <content>
/// Where a processor multiplies without carries in vectors of 512 bits: the bytes are folded, stride by stride, into one stride that has
/// the same checksum (Gopal and others, "Fast CRC Computation for Generic Polynomials Using PCLMULQDQ Instruction", Intel, 2009).
/// </content>
internal static partial class Crc32C
{
    // Four vectors, so that no multiplication waits for the one before it.
    private const int StrideVectors = 4;
    private const int StrideBytes = StrideVectors * 64;

    // What moves the first and the second half of 128 bits on by a stride. Of reflected numbers, a product comes out 33 powers higher.
    private static readonly Vector512<ulong> StrideShift =
        Vector512.Create(Vector128.Create(PowerOfX((8 * StrideBytes) + 64 - 33), PowerOfX((8 * StrideBytes) - 33)));

    /// <summary>Takes in whole strides, one at least.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static uint UpdateByFolding(uint crc, ReadOnlySpan<byte> strides)
    {
        var shift = StrideShift;
        var rest = MemoryMarshal.Cast<byte, Vector512<ulong>>(strides);
        var (first, second, third, fourth) = (rest[0] ^ Vector512.CreateScalar<ulong>(crc), rest[1], rest[2], rest[3]);
        for (rest = rest[StrideVectors..]; rest.Length >= StrideVectors; rest = rest[StrideVectors..])
        {
            first = Fold(first, shift, rest[0]);
            second = Fold(second, shift, rest[1]);
            third = Fold(third, shift, rest[2]);
            fourth = Fold(fourth, shift, rest[3]);
        }

        return ReduceStride([first, second, third, fourth]);
    }

    private static uint ReduceStride(ReadOnlySpan<Vector512<ulong>> folded) => UpdateByWords(0, MemoryMarshal.AsBytes(folded));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<ulong> Fold(Vector512<ulong> earlier, Vector512<ulong> shift, Vector512<ulong> next) =>
        Pclmulqdq.V512.CarrylessMultiply(earlier, shift, 0x00) ^ Pclmulqdq.V512.CarrylessMultiply(earlier, shift, 0x11) ^ next;

    /// <summary>Modulo the polynomial, and reflected.</summary>
    private static ulong PowerOfX(int exponent)
    {
        var power = 1u << 31;
        for (var i = 0; i < exponent; i++)
        {
            power = (power >> 1) ^ ((power & 1) * Polynomial);
        }

        return power;
    }
}
