using System.IO.Compression;

namespace ClusterLog.Protocol.Compression;

/// <summary>
/// Compresses the records of a batch as one block, and takes such a block apart again, whose size is known beforehand: no
/// block can make it write more than that. Thread safe; keeps no memory of the caller's.
/// </summary>
internal static class RecordCompression
{
    // Brotli's first levels with a window that covers a batch: the next ones take several times as long for a few percent.
    private const int BrotliQuality = 4;
    private const int BrotliWindowBits = 20;

    /// <summary>Whether this version knows the way of compressing.</summary>
    public static bool IsKnown(CompressionType compression) => compression <= CompressionType.Brotli;

    /// <summary>False where the result has no room; so a room smaller than the records says whether it is worth it.</summary>
    public static bool TryCompress(
        CompressionType compression, ReadOnlySpan<byte> records, Span<byte> block, out int written) => compression switch
        {
            CompressionType.Gzip => GzipMember.TryCompress(records, block, out written),
            CompressionType.Snappy => SnappyBlock.TryCompress(records, block, out written),
            CompressionType.Lz4 => Lz4Block.TryCompress(records, block, out written),
            CompressionType.Zstd => ZstdFrame.TryCompress(records, block, out written),
            CompressionType.Brotli => BrotliEncoder.TryCompress(
                records, block, out written, BrotliQuality, BrotliWindowBits),
            _ => throw new ArgumentOutOfRangeException(nameof(compression), compression, "Unknown compression type."),
        };

    /// <summary>False unless the block holds exactly as many bytes as there is room for.</summary>
    public static bool TryDecompress(CompressionType compression, ReadOnlySpan<byte> block, Span<byte> records) =>
        compression switch
        {
            CompressionType.Gzip => GzipMember.TryDecompress(block, records),
            CompressionType.Snappy => SnappyBlock.TryDecompress(block, records),
            CompressionType.Lz4 => Lz4Block.TryDecompress(block, records),
            CompressionType.Zstd => ZstdFrame.TryDecompress(block, records),
            CompressionType.Brotli => BrotliDecoder.TryDecompress(block, records, out var written)
                && written == records.Length,
            _ => throw new ArgumentOutOfRangeException(nameof(compression), compression, "Unknown compression type."),
        };
}
