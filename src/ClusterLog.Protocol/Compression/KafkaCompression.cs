namespace ClusterLog.Protocol.Compression;

/// <summary>Decompresses a stored Kafka batch. Snappy and LZ4 are framed, unlike in native batches.</summary>
internal static class KafkaCompression
{
    /// <summary>
    /// The room that a destination needs beyond the records. LZ4's decoder is stricter near the end of its output, and
    /// must accept every block that it accepted when the size was not yet known.
    /// </summary>
    public const int SlackBytes = 64;

    /// <summary>Whether Kafka has this codec. It has the same numbers for them.</summary>
    public static bool IsKnown(CompressionType compression) => compression <= CompressionType.Zstd;

    /// <summary>False unless the data fills the destination up to its last <see cref="SlackBytes"/>.</summary>
    public static bool TryDecompress(CompressionType compression, ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var records = destination[..^SlackBytes];
        return compression switch
        {
            CompressionType.Snappy => SnappyChunks.Decompress(source, records) == records.Length,
            CompressionType.Lz4 => Lz4Frame.Decompress(source, destination) == records.Length,
            _ => RecordCompression.TryDecompress(compression, source, records),
        };
    }
}
