using System.Runtime.InteropServices;
using ClusterLog.Client.Consuming;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Tests.Consuming;

public sealed class BatchDecoderTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(77)]
    public void Decode_RecordsOfManySizes_OutliveTheBatchAndKeepLittleOfIt(int from)
    {
        var random = new Random(1);
        int[] sizes = [0, 1, 100, 3_000, 8_000, 9_000, 40_000];
        byte[][] values = [.. Enumerable.Range(0, 200).Select(_ => random.GetItems<byte>([1, 2, 3], sizes[random.Next(sizes.Length)]))];
        using var builder = new RecordBatchBuilder();
        Array.ForEach(values, value => builder.Append(0, null, value, [new("h", "last"u8.ToArray())]));
        var bytes = builder.Build();
        var cursor = new PartitionCursor(new TopicPartition("t", 0), StartPosition.Earliest);
        var decoder = new BatchDecoder();
        Assert.Equal(values.Length - from, decoder.Decode(new FetchedBatch(cursor, bytes, from, values.Length)));

        bytes.Span.Clear();
        foreach (var (value, record) in values[from..].Zip(decoder.Records))
        {
            Assert.Equal((false, "last"), (record.Key.HasValue, record.GetHeader("h")));
            Assert.Equal(value, record.Value!.Value.ToArray());
            Assert.True(MemoryMarshal.TryGetArray(record.Value.Value, out var kept));
            Assert.InRange(kept.Array!.Length, 0, Math.Max(64 << 10, value.Length + 32));
        }
    }

    // Reads by key and by time have no other check.
    [Fact]
    public void Decode_DamagedOnItsWay_ThrowsCorruptBatch()
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, "key"u8.ToArray(), "value"u8.ToArray(), []);
        var bytes = builder.Build(-1, -1, -1).ToArray();
        var cursor = new PartitionCursor(new TopicPartition("t", 0), StartPosition.AtOffset(0), endOffset: 1);
        var decoder = new BatchDecoder();
        Assert.Equal(1, decoder.Decode(new FetchedBatch(cursor, bytes, 0, 1)));

        bytes[^1] ^= 1;
        var error = Assert.Throws<ClusterLogException>(() => decoder.Decode(new FetchedBatch(cursor, bytes, 0, 1)));
        Assert.Equal(ErrorCode.CorruptBatch, error.Code);
    }

    [Fact]
    public void Decode_WithWantedRanges_ReturnsOnlyTheirRecords()
    {
        using var builder = new RecordBatchBuilder();
        for (byte i = 0; i < 10; i++)
        {
            builder.Append(0, null, new[] { i }, []);
        }

        var cursor = new PartitionCursor(new TopicPartition("t", 0), StartPosition.Earliest);
        var decoder = new BatchDecoder { Wants = BatchDecoder.AnyOf([(9, 5), (0, 3), (5, 1)]) };

        var count = decoder.Decode(new FetchedBatch(cursor, builder.Build(), 1, 10));

        Assert.Equal([1, 2, 5, 9], decoder.Records[..count].Select(static one => (int)one.Value!.Value.Span[0]));
    }
}
