using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Tests.Batches;

/// <summary>Records that are read in short, among those that are not.</summary>
public sealed class PlainRecordTests
{
    [Theory]
    [InlineData("9400C0C0C0")]
    [InlineData("94CC80C401AAC400C0")]
    [InlineData("94CD0100C0C50002C0C0C0")]
    public void TryRead_Record_SucceedsOnlyWhereItIsWhole(string hex)
    {
        var record = Convert.FromHexString(hex);
        Assert.True(PlainRecord.TryRead([.. record, .. record], out var plain));
        Assert.Equal(record.Length, plain.Size);
        Assert.All(Enumerable.Range(0, record.Length), length => Assert.False(PlainRecord.TryRead(record.AsSpan(0, length), out _)));
    }

    [Fact]
    public void TryRead_RecordsAtTheBordersOfAllForms_GivesWhatWasAppended()
    {
        int?[] lengths = [null, 0, 1, 255, 256, 65_535, 65_536];
        long[] times = [0, -1, 127, 128, 255, 256, 65_535, 65_536];
        var records = (from time in times from key in lengths from value in lengths select (time, key, value)).ToArray();
        using var builder = new RecordBatchBuilder();
        Array.ForEach(records, record => builder.Append(1_000 + record.time, Bytes(record.key, 1), Bytes(record.value, 2), []));

        Assert.True(RecordBatchReader.TryOpen(builder.Build(), out var reader).IsValid);
        for (var i = 0; i < records.Length; i++)
        {
            Assert.True(reader.TryRead(out var read), reader.Error);
            Assert.Equal((i, records[i]), ((int)read.Offset, (read.Timestamp - 1_000, read.Key?.Length, read.Value?.Length)));
            Assert.False(read.Key?.Span.ContainsAnyExcept((byte)1) == true || read.Value?.Span.ContainsAnyExcept((byte)2) == true);
        }

        Assert.False(reader.TryRead(out _));
        Assert.Null(reader.Error);

        static ReadOnlyMemory<byte>? Bytes(int? length, byte each) =>
            length is { } count ? new ReadOnlyMemory<byte>([.. Enumerable.Repeat(each, count)]) : default(ReadOnlyMemory<byte>?);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void TryExtract_RangesOfRecordsOfAllForms_GivesWhatCompactionWouldKeep(int seed)
    {
        var random = new Random(seed);
        int[] numbers = [0, 1, 200, 300, 70_000];
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < 200; i++)
        {
            var drawn = random.GetItems(numbers, 3);
            RecordHeader[] headers = random.Next(5) == 0 ? [new("h", null)] : [];
            builder.Append(drawn[0] * i, new byte[drawn[1] % 1_000], new byte[drawn[2]], headers, new DeliveryAttributes(0, i + 1, ""));
        }

        // From the second time on the batch has gaps.
        var batch = builder.Build().ToArray();
        for (var time = 0; time < 3; time++)
        {
            (long First, long End)[] ranges = [.. Enumerable.Range(0, 21).Select(i => ((10L * i) + random.Next(5), (10L * i) + random.Next(5, 11)))];
            var expected = CompactedBatch.TryCompact(batch, record => ranges.Any(one => one.First <= record.Offset && record.Offset < one.End))!;
            Assert.Equal(expected, CompactedBatch.TryExtract(batch, ranges));
            batch = expected;
        }
    }
}
