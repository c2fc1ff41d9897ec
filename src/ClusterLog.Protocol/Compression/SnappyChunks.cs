using System.Buffers.Binary;
using Snappier;

namespace ClusterLog.Protocol.Compression;

/// <summary>
/// Snappy as Kafka clients send it. Java and Python use xerial's framing: a 16-byte header, then blocks that each
/// follow their big-endian length. librdkafka sends one raw block.
/// </summary>
internal static class SnappyChunks
{
    private const int HeaderBytes = 16;

    public static bool IsFramed(ReadOnlySpan<byte> source) =>
        source is [0x82, .. var rest] && rest.StartsWith("SNAPPY\0"u8);

    /// <summary>The size that the blocks declare; 0 if their headers are corrupt.</summary>
    public static long DecompressedBytesMaxOf(ReadOnlySpan<byte> source)
    {
        var (isFramed, bytes) = (IsFramed(source), 0L);
        for (var at = isFramed ? HeaderBytes : 0; at != source.Length;)
        {
            if (!TryReadBlock(source, isFramed, ref at, out _, out var length))
            {
                return 0;
            }

            bytes += length;
        }

        return bytes;
    }

    /// <summary>Returns the decompressed length, or -1 if the data is corrupt or does not fit.</summary>
    public static int Decompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var (isFramed, written) = (IsFramed(source), 0);
        for (var at = isFramed ? HeaderBytes : 0; at != source.Length;)
        {
            if (!TryReadBlock(source, isFramed, ref at, out var block, out var length)
                || length > destination.Length - written
                || !SnappyBlock.TryDecompress(block, destination.Slice(written, (int)length)))
            {
                return -1;
            }

            written += (int)length;
        }

        return written;
    }

    private static bool TryReadBlock(
        ReadOnlySpan<byte> source, bool isFramed, scoped ref int at, out ReadOnlySpan<byte> block, out uint length)
    {
        length = 0;
        block = source[Math.Min(at, source.Length)..];
        if (isFramed)
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(block, out var size) || size > block.Length - sizeof(uint))
            {
                return false;
            }

            block = block.Slice(sizeof(uint), (int)size);
            at += sizeof(uint);
        }

        at += block.Length;
        try
        {
            length = (uint)Snappy.GetUncompressedLength(block);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
