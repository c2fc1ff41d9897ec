using System.Buffers.Binary;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Kafka.Records;
using ClusterLog.Protocol;
using static ClusterLog.Kafka.Tests.Data.KafkaTopics;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Kafka fetches of batches that are stored as their producer sent them.</summary>
public sealed class StoredFetchTests(SingleBroker cluster)
{
    [Theory]
    [InlineData("none", 4, CompressionType.None)]
    [InlineData("gzip", 4, CompressionType.Gzip)]
    [InlineData("snappy", 12, CompressionType.Snappy)]
    [InlineData("lz4", 12, CompressionType.Lz4)]
    [InlineData("zstd", 10, CompressionType.Zstd)]
    public async Task Fetch_FromTheMiddleOfABatch_ReturnsWholeBatchesInTheirCodec(
        string codec, short version, CompressionType expected)
    {
        var topic = await CreateAsync(cluster, codec, batches: 3);

        var batches = await FetchAsync(cluster, RawClient.Fetch(topic, offset: BatchRecords + 5), version);

        Assert.Equal(
            [(BatchRecords, BatchRecords, expected), (2 * BatchRecords, BatchRecords, expected)], Describe(batches));
    }

    [Fact]
    public async Task Fetch_OfZstdBeforeVersion10_IsUncompressed()
    {
        var topic = await CreateAsync(cluster, "zstd", batches: 1);

        var batches = await FetchAsync(cluster, RawClient.Fetch(topic), version: 9);

        Assert.Equal([(0, BatchRecords, CompressionType.None)], Describe(batches));
    }

    [Theory]
    [InlineData("kafka-python", "gzip", CompressionType.Gzip)]
    [InlineData("kafka-python", "snappy", CompressionType.None)]
    [InlineData("kafka-python", "lz4", CompressionType.None)]
    [InlineData("", "zstd", CompressionType.None)]
    [InlineData("confluent-kafka-python", "zstd", CompressionType.Zstd)]
    public async Task Fetch_InACodecThatTheClientMayLack_IsUncompressed(
        string software, string codec, CompressionType expected)
    {
        var topic = await CreateAsync(cluster, codec, batches: 1);

        var batches = await FetchAsync(cluster, RawClient.Fetch(topic), software: software);

        Assert.Equal([(0, BatchRecords, expected)], Describe(batches));
    }

    [Fact]
    public async Task Fetch_OfBothFormats_KeepsTheirOrderAndTheLimits()
    {
        var topic = await CreateAsync(cluster, "lz4", batches: 1);
        await using var producer = cluster.Native.CreateProducer();
        var value = Encoding.UTF8.GetBytes(ValueAt(BatchRecords));
        await producer.ProduceAsync(new ProducerRecord(topic, value), Cancelled);
        await FillAsync(cluster, topic, "none", batches: 1, from: BatchRecords + 1);
        var count = (2 * BatchRecords) + 1;

        var all = await FetchAsync(cluster, RawClient.Fetch(topic));
        var oneByteShort = await FetchAsync(
            cluster, RawClient.Fetch(topic) with { MaxBytes = all.Sum(one => one.Length) - 1 });
        var oneByte = await FetchAsync(cluster, RawClient.Fetch(topic) with { MaxBytes = 1 });

        Assert.Equal([0, BatchRecords, BatchRecords + 1], Describe(all).Select(batch => batch.Offset));
        Assert.Equal((2, 1), (oneByteShort.Count, oneByte.Count));
        Assert.Equal(
            Enumerable.Range(3, count - 3).Select(offset => ValueAt(offset)),
            cluster.Read(topic, count - 3, from: 3).Select(read => read.Message.Value));
    }

    /// <summary>Also verifies each batch's length and CRC.</summary>
    private static List<(long Offset, int Count, CompressionType Codec)> Describe(List<ReadOnlyMemory<byte>> batches) =>
        batches.ConvertAll(batch =>
        {
            var header = KafkaBatchHeader.Read(batch);
            return (BinaryPrimitives.ReadInt64BigEndian(batch.Span), header.Count, header.Compression);
        });
}
