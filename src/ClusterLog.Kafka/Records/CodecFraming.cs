using System.Buffers.Binary;
using System.IO.Hashing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;

namespace ClusterLog.Kafka.Records;

/// <summary>
/// Checks what our decompressors tolerate and some Kafka consumers do not: wrong checksums, missing trailers, trailing
/// bytes and several frames in a row. Served as it came, such a batch would stop those consumers at its offset.
/// </summary>
internal static class CodecFraming
{
    // Streaming decoders refuse a window above 2^27 bytes by default. Its descriptor is (exponent - 10) << 3.
    private const int ZstdWindowMax = (27 - 10) << 3;
    private const int ZstdSingleSegment = 0x20;

    /// <summary>Whether data that decompressed to <paramref name="plain"/> has its codec's usual framing.</summary>
    public static bool IsPortable(CompressionType codec, ReadOnlySpan<byte> data, ReadOnlySpan<byte> plain) =>
        codec switch
        {
            // The decoder has verified every trailer that it reached. A single member ends with the whole length.
            CompressionType.Gzip => BinaryPrimitives.ReadInt32LittleEndian(data[^sizeof(int)..]) == plain.Length,
            CompressionType.Snappy => !SnappyChunks.IsFramed(data) || data[8..] is [0, 0, 0, 1, 0, 0, 0, 1, ..],
            CompressionType.Lz4 => IsPortableLz4(data, plain),
            CompressionType.Zstd => data is [0x28, 0xB5, 0x2F, 0xFD, var flags, var window, ..]
                && ((flags & ZstdSingleSegment) != 0 || window <= ZstdWindowMax)
                && ZstdFrame.IsSingleFrame(data),
            _ => true,
        };

    private static bool IsPortableLz4(ReadOnlySpan<byte> data, ReadOnlySpan<byte> plain)
    {
        const int Reserved = 0x02;
        var frame = new Lz4Frame(data);
        var descriptor = data.Slice(Lz4Frame.DescriptorAt, frame.DescriptorBytes);
        var flags = descriptor[0];
        var size = (flags & Lz4Frame.HasContentSize) == 0
            ? plain.Length
            : BinaryPrimitives.ReadInt64LittleEndian(descriptor[2..]);
        if ((flags & (Reserved | Lz4Frame.HasBlockChecksums)) != 0
            || descriptor[1] is not (0x40 or 0x50 or 0x60 or 0x70)
            || size != plain.Length
            || data[Lz4Frame.DescriptorAt + descriptor.Length] != (byte)(XxHash32.HashToUInt32(descriptor) >> 8))
        {
            return false;
        }

        while (frame.TryReadBlock(out var block, out _))
        {
            if (block.IsEmpty || block.Length > frame.BlockBytesMax)
            {
                return false;
            }
        }

        return (flags & Lz4Frame.HasContentChecksum) == 0
            ? frame.Rest.IsEmpty
            : frame.Rest.Length == sizeof(uint)
                && BinaryPrimitives.ReadUInt32LittleEndian(frame.Rest) == XxHash32.HashToUInt32(plain);
    }
}
