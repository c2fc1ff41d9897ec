using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
#if NET10_0_OR_GREATER
using System.Runtime.Intrinsics.X86;
#endif

// Storage does not refer to the protocol, and compiles this file as its own.
#if STORAGE
namespace ClusterLog.Storage.Records;
#else
namespace ClusterLog.Protocol.Batches;
#endif

/// <summary>
/// CRC32C (Castagnoli, reflected 0x82F63B78), as in RFC 3720: starts at all ones and is inverted at the end.
/// </summary>
internal static partial class Crc32C
{
    private const uint Polynomial = 0x82F63B78;

    // One CRC instruction waits three cycles for the one before it, and a new one can start in each: three runs of
    // bytes at once keep the unit busy. Runs of a page make the cost of joining them vanish, and the processor fetches each ahead.
    private const int LaneBytes = 4096;

    // For what is left, and for small batches.
    private const int ShortLaneBytes = 256;

    private static readonly uint[] LaneShift = CreateLaneShift(LaneBytes);
    private static readonly uint[] ShortLaneShift = CreateLaneShift(ShortLaneBytes);

    /// <summary>The checksum of these bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> bytes) => Append(0, bytes);

    /// <summary>
    /// The checksum of what another checksum covers, followed by these bytes; 0 is the checksum of nothing.
    /// </summary>
    public static uint Append(uint checksum, ReadOnlySpan<byte> bytes)
    {
#if NET10_0_OR_GREATER
        var folded = Pclmulqdq.V512.IsSupported && bytes.Length >= 2 * StrideBytes ? bytes.Length & -StrideBytes : 0;
        return AppendWithoutFolding(folded == 0 ? checksum : ~UpdateByFolding(~checksum, bytes[..folded]), bytes[folded..]);
#else
        return AppendWithoutFolding(checksum, bytes);
#endif
    }

    /// <summary>The same as <see cref="Append"/>, in the way of processors that cannot fold.</summary>
    internal static uint AppendWithoutFolding(uint checksum, ReadOnlySpan<byte> bytes)
    {
        var crc = ~checksum;
        while (BitConverter.IsLittleEndian && bytes.Length >= 3 * LaneBytes)
        {
            crc = UpdateLanes(crc, bytes[..(3 * LaneBytes)], LaneShift);
            bytes = bytes[(3 * LaneBytes)..];
        }

        while (BitConverter.IsLittleEndian && bytes.Length >= 3 * ShortLaneBytes)
        {
            crc = UpdateLanes(crc, bytes[..(3 * ShortLaneBytes)], ShortLaneShift);
            bytes = bytes[(3 * ShortLaneBytes)..];
        }

        return ~UpdateByWords(crc, bytes);
    }

    private static uint UpdateByWords(uint crc, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (var value in bytes)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return crc;
    }

    // Every byte that is stored comes here several times, from a process's first moment on.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static uint UpdateLanes(uint crc, ReadOnlySpan<byte> bytes, uint[] shift)
    {
        // Of equal length, so that the loop checks no bounds.
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        var first = words[..(words.Length / 3)];
        var second = words.Slice(first.Length, first.Length);
        var third = words.Slice(2 * first.Length, first.Length);
        uint crc2 = 0, crc3 = 0;
        for (var i = 0; i < first.Length; i++)
        {
            crc = BitOperations.Crc32C(crc, first[i]);
            crc2 = BitOperations.Crc32C(crc2, second[i]);
            crc3 = BitOperations.Crc32C(crc3, third[i]);
        }

        // A CRC without its inversions is linear: that of two runs is that of the first, followed by as many zeros as
        // the second has bytes, xor that of the second.
        return ShiftLane(ShiftLane(crc, shift) ^ crc2, shift) ^ crc3;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint ShiftLane(uint crc, uint[] shift) =>
        shift[(byte)crc] ^ shift[256 + (byte)(crc >> 8)] ^ shift[512 + (byte)(crc >> 16)] ^ shift[768 + (crc >> 24)];

    /// <summary>For each byte of a register and each value: the register after a lane of zeros.</summary>
    private static uint[] CreateLaneShift(int laneBytes)
    {
        var table = new uint[4 * 256];
        for (var i = 0; i < table.Length; i++)
        {
            var crc = (uint)(i & 0xFF) << (8 * (i >> 8));
            for (var zeros = 0; zeros < laneBytes; zeros += sizeof(ulong))
            {
                crc = BitOperations.Crc32C(crc, 0UL);
            }

            table[i] = crc;
        }

        return table;
    }
}
