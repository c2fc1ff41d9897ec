using System.Buffers.Binary;
using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Tests.Compression;
using ClusterLog.Protocol.Tests.Golden;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Batches;

public class CompressedBatchTests
{
    public static TheoryData<CompressionType> All => RecordCompressionTests.All;

    /// <summary>Commit df2471a1 wrote the file from Filled(200), with liblz4, libzstd and its own Snappy encoder.</summary>
    [Theory]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void TryOpen_BatchWrittenByTheRelease_ReadsEveryRecord(CompressionType compression)
    {
        var path = Path.Combine(RepositoryRoot.Path, "tests/ClusterLog.Protocol.Tests/Golden/released-batches.hex");
        var batch = Convert.FromHexString(
            File.ReadLines(path).Select(line => line.Split(' ')).Single(parts => parts[0] == compression.ToString())[1]);
        using var expected = Filled(200);

        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        Assert.Equal(compression, header.Attributes.Compression);
        Assert.Equal(Read(expected.Build(7, 0, 3).ToArray()).Select(Describe), Read(batch).Select(Describe));
    }

    [Theory]
    [InlineData("Batch.Gzip")]
    [InlineData("Batch.Snappy")]
    [InlineData("Batch.Lz4")]
    [InlineData("Batch.Zstd")]
    [InlineData("Batch.Brotli")]
    public void TryOpen_OfWhatAnotherLanguageCompressed_ReadsIt(string name)
    {
        var batch = GoldenFrames.Of(name);
        Assert.Equal(BatchValidation.Valid, RecordBatchValidator.Validate(batch));
        Assert.Equal([41, 42, 43], Read(batch).Select(record => record.Offset));
        Assert.All(Read(batch), (record, i) =>
        {
            Assert.Equal(1700000000000 + i, record.Timestamp);
            Assert.Equal("a value that comes again, a value that comes again, a value that comes again, a value that comes again, ", Text(record.Value));
            Assert.Equal($"n={i}", $"{record.Headers[0].Key}={Text(record.Headers[0].Value)}");
        });
    }

    [Theory]
    [MemberData(nameof(All))]
    public void Build_OfCompressedRecords_IsSmaller_AndReadsAsBefore(CompressionType compression)
    {
        using var builder = Filled(200);
        var plain = builder.Build(7, 0, 3).ToArray();
        builder.Compress(compression);
        var batch = builder.Build(7, 0, 3).ToArray();
        Assert.InRange(batch.Length, RecordBatchHeader.Size + 1, plain.Length / 5);
        Assert.Equal(batch.Length, builder.SizeBytes);
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        Assert.Equal((compression, plain.Length - RecordBatchHeader.Size), (header.Attributes.Compression, header.PlainBytes));
        Assert.Equal(Read(plain).Select(Describe), Read(batch).Select(Describe));
        Assert.Throws<InvalidOperationException>(() => { builder.Append(0, null, null); });

        builder.Decompress();
        Assert.Equal(plain, builder.Build(7, 0, 3).ToArray());
    }

    [Theory]
    [MemberData(nameof(All))]
    public void Compress_OfWhatDoesNotShrink_LeavesIt(CompressionType compression)
    {
        using var builder = new RecordBatchBuilder();
        var noise = new byte[5000];
        new Random(1).NextBytes(noise);
        builder.Append(0, null, noise);
        var plain = builder.Build().ToArray();
        builder.Compress(compression);
        Assert.False(builder.IsCompressed);
        Assert.Equal(plain, builder.Build().ToArray());
    }

    [Fact]
    public void Compress_OfMoreThanAReaderDecompresses_LeavesIt()
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, new byte[ProtocolLimits.DecompressedBytesMax]);
        builder.Compress(CompressionType.Brotli);
        Assert.False(builder.IsCompressed);
    }

    [Theory]
    [InlineData(RecordBatchHeader.PlainBytesAt, 0, "1 to 33554432 bytes; found 0")]
    [InlineData(RecordBatchHeader.PlainBytesAt, -1, "found -1")]
    [InlineData(RecordBatchHeader.PlainBytesAt, ProtocolLimits.DecompressedBytesMax + 1, "found 33554433")]
    [InlineData(RecordBatchHeader.PlainBytesAt, 14, "3 records need at least 15 bytes; found 14")]
    [InlineData(RecordBatchHeader.AttributesAt, 6, "compression 6 is unknown")]
    [InlineData(RecordBatchHeader.AttributesAt, 7, "compression 7 is unknown")]
    [InlineData(RecordBatchHeader.AttributesAt, 0, "0, the uncompressed size in the header must be 0 to 0 bytes")]
    public void TryOpen_OfASizeThatCannotBe_RefusesItBeforeItTakesMemory(int at, int value, string message)
    {
        var batch = Sealed(GoldenFrames.Of("Batch.Brotli"), at, value);
        RecordBatchReader.TryOpen(batch, out _);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var validation = RecordBatchReader.TryOpen(batch, out _);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4096);
        Assert.Equal(ErrorCode.InvalidBatch, validation.Error);
        Assert.Contains(message, validation.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RecordBatchHeader.PlainBytesAt, ProtocolLimits.DecompressedBytesMax)]
    [InlineData(RecordBatchHeader.PlainBytesAt, 356)]
    [InlineData(RecordBatchHeader.AttributesAt, (int)CompressionType.Snappy)]
    public void TryOpen_OfABlockThatIsNotWhatTheHeaderSays_IsAnError(int at, int value)
    {
        var validation = RecordBatchReader.TryOpen(Sealed(GoldenFrames.Of("Batch.Brotli"), at, value), out _);
        Assert.Equal(ErrorCode.InvalidBatch, validation.Error);
        Assert.Contains("the records do not decompress with ", validation.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Validate_OfCompressedRecordsAboveTheLimit_GoesByWhatTheyAre()
    {
        using var builder = new RecordBatchBuilder();
        var recordBytes = builder.Append(0, null, new byte[100_000]);
        builder.Compress(CompressionType.Brotli);
        var batch = builder.Build();
        Assert.True(RecordBatchValidator.Validate(batch.Span, recordBytes).IsValid);
        Assert.Equal(ErrorCode.RecordTooLarge, RecordBatchValidator.Validate(batch.Span, recordBytes - 1).Error);
    }

    [Theory]
    [MemberData(nameof(All))]
    public void TryCompact_OfACompressedBatch_CompressesWhatIsLeft(CompressionType compression)
    {
        using var builder = Filled(200);
        var plain = builder.Build().ToArray();
        builder.Compress(compression);
        var batch = builder.Build().ToArray();
        var compacted = CompactedBatch.TryCompact(batch, record => record.Offset % 3 == 0)!;
        Assert.Equal(BatchValidation.Valid, RecordBatchValidator.ValidateStored(compacted));
        Assert.InRange(compacted.Length, CompactedBatch.RecordsAt + 1, batch.Length);
        Assert.Equal(Read(plain).Where(record => record.Offset % 3 == 0).Select(Describe), Read(compacted).Select(Describe));
        Assert.Equal(Identity(batch), Identity(compacted));

        var again = CompactedBatch.TryCompact(compacted, record => record.Offset == 3)!;
        Assert.Equal(Describe(Read(plain)[3]), Describe(Assert.Single(Read(again))));
        Assert.Equal(Identity(batch), Identity(again));

        var dead = CompactedBatch.TryCompact(again, _ => false)!;
        Assert.Equal(CompactedBatch.RecordsAt, dead.Length);
        Assert.Equal(BatchValidation.Valid, RecordBatchValidator.ValidateStored(dead));
        Assert.Equal(Identity(batch), Identity(dead));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void TryExtract_OfACompressedBatch_GivesTheRecordUncompressed(int count)
    {
        using var builder = Filled(count);
        builder.Compress(CompressionType.Snappy);
        Assert.True(builder.IsCompressed);
        var batch = builder.Build().ToArray();
        var extracted = CompactedBatch.TryExtract(batch, count - 1, count)!;
        Assert.True(RecordBatchHeader.TryRead(extracted, out var header));
        Assert.False(header.IsCompressed);
        Assert.Equal(Describe(Read(batch)[^1]), Describe(Assert.Single(Read(extracted))));
    }

    [Fact]
    public void TryExtract_OfARange_GivesItsRecordsWithTheirOffsets()
    {
        using var builder = Filled(20);
        var batch = builder.Build().ToArray();
        var extracted = CompactedBatch.TryExtract(batch, 5, 9)!;
        Assert.Equal(BatchValidation.Valid, RecordBatchValidator.ValidateStored(extracted));
        Assert.Equal(Read(batch)[5..9].Select(Describe), Read(extracted).Select(Describe));
        Assert.Equal(Identity(batch), Identity(extracted));
    }

    private static RecordBatchBuilder Filled(int count)
    {
        var builder = new RecordBatchBuilder();
        for (var i = 0; i < count; i++)
        {
            builder.Append(i * 10, Encoding.UTF8.GetBytes($"key {i}"), Encoding.UTF8.GetBytes(new string('x', 100) + i));
        }

        return builder;
    }

    private static byte[] Sealed(byte[] golden, int at, int value)
    {
        byte[] batch = [.. golden];
        if (at == RecordBatchHeader.AttributesAt)
        {
            batch[at] = (byte)value;
        }
        else
        {
            BinaryPrimitives.WriteInt32LittleEndian(batch.AsSpan(at), value);
        }

        RecordBatchHeader.Seal(batch);
        return batch;
    }

    private static List<BatchRecord> Read(byte[] batch)
    {
        var validation = RecordBatchReader.TryOpen(batch, out var reader);
        Assert.True(validation.IsValid, validation.Message);
        var records = new List<BatchRecord>();
        while (reader.TryRead(out var record))
        {
            records.Add(record);
        }

        Assert.Null(reader.Error);
        return records;
    }

    private static string Identity(byte[] batch)
    {
        var bytes = new byte[CompactedBatch.IdentityBytes];
        RecordBatchHeader.TryRead(batch, out var header);
        return $"{CompactedBatch.WriteIdentity(batch, header, bytes)} {Convert.ToHexString(bytes)}";
    }

    private static string Describe(BatchRecord record) =>
        $"{record.Offset} {record.Timestamp} {Text(record.Key)} {Text(record.Value)}";

    private static string Text(ReadOnlyMemory<byte>? bytes) => bytes is { } value ? Encoding.UTF8.GetString(value.Span) : "nil";
}
