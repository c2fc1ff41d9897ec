using System.Buffers.Binary;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Compression;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Records;

/// <summary>Compresses the batches that <see cref="BatchExporter"/> writes, with Kafka's framing.</summary>
internal static class BatchCompressor
{
    private const int Lz4BlockBytes = 64 << 10;
    private const int Lz4UncompressedBit = int.MinValue;

    // Magic, version 1 with independent blocks, blocks of 64 KiB, and the checksum of those two bytes.
    private static ReadOnlySpan<byte> Lz4Header => [0x04, 0x22, 0x4D, 0x18, 0x60, 0x40, 0x82];

    /// <summary>Compresses the output's last batch in place, unless that saves nothing.</summary>
    /// <param name="start">Where that batch begins.</param>
    /// <param name="codec">One of Kafka's codecs, or none.</param>
    /// <returns>The bytes saved.</returns>
    public static int Compress(PoolingArrayBufferWriter<byte> output, int start, CompressionType codec)
    {
        if (codec == CompressionType.None || output.WrittenCount - start == KafkaBatchHeader.Size)
        {
            return 0;
        }

        using var memory = new RecordMemory();
        var batch = output.WrittenArray.AsSpan(start);
        var records = batch[KafkaBatchHeader.Size..];

        // Only LZ4 needs a frame. Consumers read snappy as one raw block, because librdkafka produces it that way.
        ReadOnlySpan<byte> compressed = records;
        if (codec == CompressionType.Lz4)
        {
            compressed = ToLz4Frame(records, memory);
        }
        else
        {
            memory.Compress(codec, ref compressed);
        }

        var savedBytes = records.Length - compressed.Length;
        if (savedBytes <= 0)
        {
            return 0;
        }

        compressed.CopyTo(records);
        KafkaBatchHeader.SealCompressed(batch[..^savedBytes], codec);
        output.Rewind(savedBytes);
        return savedBytes;
    }

    /// <summary>Writes the layout that <see cref="Lz4Frame"/> reads.</summary>
    private static ReadOnlySpan<byte> ToLz4Frame(ReadOnlySpan<byte> records, RecordMemory memory)
    {
        var blocksMax = (records.Length / Lz4BlockBytes) + 1;
        var frame = memory.Take(Lz4Header.Length + (blocksMax * sizeof(int)) + records.Length + sizeof(int)).Span;
        Lz4Header.CopyTo(frame);
        var written = Lz4Header.Length;
        for (var at = 0; at < records.Length; at += Lz4BlockBytes)
        {
            var plain = records.Slice(at, Math.Min(Lz4BlockBytes, records.Length - at));
            var block = frame.Slice(written + sizeof(int), plain.Length);
            var isCompressed = Lz4Block.TryCompress(plain, block, out var length);
            if (!isCompressed)
            {
                plain.CopyTo(block);
                length = plain.Length;
            }

            BinaryPrimitives.WriteInt32LittleEndian(frame[written..], length | (isCompressed ? 0 : Lz4UncompressedBit));
            written += sizeof(int) + length;
        }

        // The end mark.
        BinaryPrimitives.WriteInt32LittleEndian(frame[written..], 0);
        return frame[..(written + sizeof(int))];
    }
}
