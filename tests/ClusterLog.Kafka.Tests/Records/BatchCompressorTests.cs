using System.Buffers;
using ClusterLog.Kafka.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Tests.Records;

public sealed class BatchCompressorTests
{
    public static TheoryData<CompressionType> Codecs =>
        [CompressionType.Gzip, CompressionType.Snappy, CompressionType.Lz4, CompressionType.Zstd];

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Compress_OfTheLastBatch_WritesPortableFraming_AndLeavesEarlierBatches(CompressionType codec)
    {
        var (earlier, plain) = (RawClient.Batch(), RawClient.Batch(count: 3, bytes: 50_000));
        using var output = new PoolingArrayBufferWriter<byte>();
        using var decompressor = new BatchDecompressor();
        output.Write([.. earlier, .. plain]);

        var savedBytes = BatchCompressor.Compress(output, earlier.Length, codec);

        var batch = output.WrittenMemory[earlier.Length..];
        var (records, expected) = (batch[KafkaBatchHeader.Size..], plain[KafkaBatchHeader.Size..]);
        Assert.Equal(earlier, output.WrittenMemory[..earlier.Length].ToArray());
        Assert.Equal(plain.Length - batch.Length, savedBytes);
        Assert.Equal(KafkaBatchHeader.Read(plain) with { Compression = codec }, KafkaBatchHeader.Read(batch));
        Assert.Equal(expected, decompressor.Decompress(codec, records).ToArray());
        Assert.True(CodecFraming.IsPortable(codec, records.Span, expected));
    }

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Compress_OfRandomBytesOrNoRecords_LeavesTheBatch(CompressionType codec)
    {
        var value = new byte[500];
        new Random(1).NextBytes(value);
        var random = SentBatches.Of(new BatchRecord(0, 1000, null, value, []));
        byte[][] batches = [random, random[..KafkaBatchHeader.Size]];

        Assert.All(batches, batch =>
        {
            using var output = new PoolingArrayBufferWriter<byte>();
            output.Write(batch.AsSpan());
            Assert.Equal(0, BatchCompressor.Compress(output, start: 0, codec));
            Assert.Equal(batch, output.WrittenMemory.ToArray());
        });
    }
}
