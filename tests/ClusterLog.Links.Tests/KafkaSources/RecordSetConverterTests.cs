using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using static ClusterLog.Links.Tests.KafkaSources.TestBatch;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class RecordSetConverterTests : IDisposable
{
    private readonly BatchArena _output = new();

    public void Dispose() => _output.Dispose();

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void Convert_KeepsWholeBatchesAndTheCodecOfCompactedOnes(CompressionType codec)
    {
        var whole = new TestBatch(5, 6) { Codec = codec, Value = new byte[500], Producer = 9 };
        var compacted = new TestBatch(8, 11) { First = 7, Last = 12, Codec = codec, Value = new byte[500], Epoch = 3 };

        var read = Convert(Join(whole, compacted), from: 5);

        Assert.Equal([5, 6, 8, 11], OffsetsOf(read));
        Assert.Equal((13, 3, true), (read.NextOffset, read.Mark, read.HasCompactedGap));
        Assert.Equal(whole.Encode()[KafkaBatchHeader.Size..], read.Batches[0].Slice(KafkaBatch.RecordsAt).ToArray());
        Assert.True(RecordBatchHeader.TryRead(read.Batches[1].FirstSpan, out var header));
        Assert.Equal((true, codec), (header.Attributes.IsCompacted, header.Attributes.Compression));
    }

    [Fact]
    public void Convert_SkipsAbortedRecordsUpToTheirMarker()
    {
        static TestBatch Open(long offset, long producer) =>
            new(offset) { Producer = producer, Attributes = Transactional };
        var records = Join(
            Open(10, 1), Open(11, 2), new(12), Marker(13, 1, commits: false), Open(14, 1), Marker(15, 2, commits: true),
            Marker(16, 1, commits: true), Open(17, 1), Marker(18, 1, commits: false));

        var read = Convert(records, from: 10, new(1, 17), new(1, 4));

        Assert.Equal([11, 12, 14], OffsetsOf(read));
        Assert.Equal((19, false), (read.NextOffset, read.HasCompactedGap));
    }

    [Fact]
    public void Convert_DropsRecordsBeforeThePositionAndAPartialLastBatch()
    {
        var read = Convert(Join(new(0, 1, 2), new(3, 4))[..^1], from: 1);

        Assert.Equal(["1@1001 null=v", "2@1002 null=v"], Print(read));
        Assert.Equal((3, false), (read.NextOffset, read.HasCompactedGap));
    }

    [Fact]
    public void Convert_KeepsTimestampsNullsAndHeaders()
    {
        var read = Convert(Join(
            new(0) { Attributes = AppendTime },
            new(1, 3) { Attributes = AppendTime, Headers = [("h", "1")] },
            new(4) { Attributes = DeleteHorizon, BaseTimestamp = 99_000, Key = "k"u8.ToArray(), Value = null },
            new() { First = 5, Last = 6 },
            new(7) { Timestamp = -1, BaseTimestamp = -1, Value = [], Headers = [("h", null), ("h", "")] }));

        string[] expected =
        [
            "0@append5000 null=v", "1@append5000 null=v h:1", "3@append5000 null=v h:1", "4@1004 k=null",
            "7@-1 null= h:null h:",
        ];
        Assert.Equal(expected, Print(read));
    }

    [Fact]
    public void Convert_AppliesOnlyValidAbsoluteDeliveryHeaders()
    {
        (string, string?)[] headers =
            [("clusterlog.delay.ms", "5000"), ("clusterlog.priority", "7"), ("clusterlog.deliver.at.ms", "soon")];

        var read = Convert(Join(new TestBatch(0, 2) { Headers = headers }));

        Assert.Equal([0, 2], OffsetsOf(read));
        Assert.True(RecordBatchReader.TryOpen(read.Batches[0].First, out var reader).IsValid);
        Assert.True(reader.TryRead(out var record));
        Assert.Equal((7, 0L, 3), ((int)record.Delivery.Priority, record.Delivery.NotBefore, record.Headers.Length));
    }

    [Fact]
    public void Convert_SplitsABatchThatExceedsAFrame()
    {
        var read = Convert(Join(new TestBatch(0, 1, 2) { Value = new byte[3 << 20], Codec = CompressionType.Lz4 }));

        Assert.Equal((3, 3), (read.Batches.Count, read.NextOffset));
    }

    [Fact]
    public void Convert_ReadsOldMessageFormats()
    {
        var read = Convert(OldMessages(), from: 1);

        string[] expected =
        [
            "1@-1 null=a", "2@-1 null=b", "4@-1 null=c", "5@7 null=d", "6@append9 null=e", "8@append9 null=f",
            "9@1009 null=v",
        ];
        Assert.Equal(expected, Print(read));
    }

    [Fact]
    public void Convert_ReturnsWhatPrecedesACorruptBatchAndThenReportsIt()
    {
        var (good, bad) = (new TestBatch(0, 2).Encode(), new TestBatch(3).Encode());
        bad[^2] ^= 1;

        Assert.Equal([0, 2], OffsetsOf(Convert([.. good, .. bad])));
        var invalid = Convert(bad, from: 3);
        Assert.Equal(FetchOutcome.Invalid, invalid.Outcome);
        Assert.Contains("offset 3 of t/0 cannot be copied: its CRC", invalid.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Convert_RefusesACompressionBomb()
    {
        var bomb = new TestBatch(0) { Value = new byte[33 << 20], Codec = CompressionType.Zstd };

        var read = Convert(bomb.Encode());

        Assert.Equal((FetchOutcome.Invalid, 0), (read.Outcome, _output.Bytes));
    }

    [Fact]
    public void Convert_StopsWhenTheOutputIsFull()
    {
        using var converter = new RecordSetConverter(new(), _output) { OutputBytesMax = 1 };

        var read = converter.Convert(new(new("t", 0), default, 0, -1), new(0, 2, 2), Join(new(0), new(1)), []);

        Assert.Equal(1, read.NextOffset);
    }

    [Fact]
    public void Convert_OfMutatedBatches_GivesValidAscendingRecordsOrInvalid()
    {
        byte[][] samples =
        [
            .. from codec in Enum.GetValues<CompressionType>().Take(5)
               from offsets in (long[][])[[0, 1, 2], [1, 4]]
               select new TestBatch(offsets) { Codec = codec, Value = new byte[90], Headers = [("h", "1")] }.Encode(),
            Marker(0, 1, commits: false).Encode(),
            OldMessages(),
        ];
        for (var seed = 0; seed < 3000; seed++)
        {
            var mutated = Samples.Mutate(samples[seed % samples.Length], new(seed));
            if (seed % 4 > 0 && mutated.Length >= KafkaBatchHeader.Size && mutated[16] == 2)
            {
                KafkaBatchHeader.Seal(mutated, BinaryPrimitives.ReadInt32BigEndian(mutated.AsSpan(57)));
            }

            var failure = Record.Exception(() =>
            {
                var read = Convert([.. mutated, .. new TestBatch(20, 22).Encode()], seed % 2, [new(1, 0)]);
                long[] bounds = [(seed % 2) - 1, .. OffsetsOf(read), read.NextOffset];
                Assert.Equal(bounds.Distinct().Order(), bounds);
            });
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }
    }

    private static byte[] OldMessages() =>
    [
        .. Legacy(0, 0, "x"u8.ToArray()),
        .. Legacy(1, 0, "a"u8.ToArray()),
        .. Legacy(4, 0, Gzip([.. Legacy(2, 0, "b"u8.ToArray()), .. Legacy(4, 0, "c"u8.ToArray())]), attributes: 1),
        .. Legacy(5, 1, "d"u8.ToArray()),
        .. Legacy(8, 1, Gzip([.. Legacy(0, 1, "e"u8.ToArray()), .. Legacy(2, 1, "f"u8.ToArray())]), 1 | AppendTime, 9),
        .. new TestBatch(9).Encode(),
    ];

    private FetchedPartition Convert(byte[] records, long from = 0, params FetchResponse.AbortedTransaction[] aborted)
    {
        using var converter = new RecordSetConverter(new(), _output);
        return converter.Convert(new(new("t", 0), default, from, -1), new(0, 100, 100), records, aborted);
    }
}
