using System.Buffers.Binary;
using System.IO.Hashing;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Wire;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using static ClusterLog.Kafka.Tests.Records.SentBatches;

namespace ClusterLog.Kafka.Tests.Records;

/// <summary>Compares batches that are stored as they came with the same batches transcoded.</summary>
public sealed class KafkaBatchTests
{
    // One record with key "k", value "v" and header h=x at time 1000, from producer 7, epoch 1, sequence 2.
    private const string GoldenSent =
        "00000000000000000000003e0000000002f3f63b7a00000000000000000000000003e800000000000003e80000000000"
        + "0000070001000000020000000118000000026b02760202680278";

    private const string GoldenStored =
        "000000000000000000000000000000009a694ffc5d0000000100080000000000e803000000000000e803000000000000"
        + "0700000000000000010000000200000001000000000000006f93d4850e00000018000000026b02760202680278";

    public static TheoryData<string> Codecs => ["none", "gzip", "snappy", "xerial", "lz4", "zstd"];

    [Fact]
    public void Import_OfTheGoldenBatch_GivesTheGoldenBytes() =>
        Assert.Equal(GoldenStored, Convert.ToHexStringLower(Import(Convert.FromHexString(GoldenSent), true)));

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Import_OfRandomRecords_EqualsTheTranscodedBatchForEveryReader(string codec)
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            var sent = Compress(Of(RandomRecords(random)), codec);
            var (stored, native) = (Import(sent, keepsFormat: true), Import(sent, keepsFormat: false));

            Assert.True(KafkaBatch.Is(stored), $"Seed {seed}");
            Assert.Equal(sent, ToWire(stored));
            AssertEquivalent(native, stored, random);

            Assert.True(AppendTimeBatch.TryPrepare(native, payloads: null, out var prepared).IsValid);
            AppendTimeBatch.Stamp(prepared.Span, 5_000);
            AppendTimeBatch.Stamp(stored, 5_000);
            AssertEquivalent(prepared.ToArray(), stored, random);
            var wire = ToWire(stored);
            Assert.Equal(5_000, KafkaBatchHeader.Read(wire).BaseTimestamp);
            Assert.Equal(sent[22] | 0x08, wire[22]);
        }
    }

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Import_OfMutatedBatches_AgreesWithTranscoding(string codec)
    {
        var valid = Compress(RawClient.Batch(5, bytes: 40), codec);
        var kept = 0;
        for (var seed = 0; seed < 400; seed++)
        {
            var sent = Samples.Mutate(valid, new(seed));
            if (sent.Length >= KafkaBatchHeader.Size)
            {
                KafkaBatchHeader.Seal(sent, 5);
            }

            var ((stored, error), (native, expected)) = (TryImport(sent, true), TryImport(sent, false));

            Assert.Equal((seed, expected), (seed, error));
            if (KafkaBatch.Is(stored))
            {
                kept++;
                Assert.Equal(Describe(native), Describe(stored));
                Assert.Equal(5, KafkaBatchHeader.Read(ToWire(stored)).Count);
            }
            else
            {
                Assert.Equal(native, stored);
            }
        }

        Assert.InRange(kept, 1, 399);
    }

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Readers_OfMutatedStoredBatches_NeverThrow(string codec)
    {
        var valid = Import(Compress(RawClient.Batch(5, bytes: 40), codec), keepsFormat: true);
        var refused = 0;
        for (var seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            var stored = valid.ToArray();
            stored[random.Next(RecordBatchHeader.LastOffsetDeltaAt, stored.Length)] ^= (byte)(1 << random.Next(8));
            RecordBatchHeader.Seal(stored);

            var native = KafkaBatch.ToNative(stored, compress: false);
            var extract = CompactedBatch.TryExtract(stored, 1, 5);

            refused += native is null ? 1 : 0;
            Assert.True(native is null || RecordBatchValidator.Validate(native).IsValid, $"Seed {seed}");
            Assert.True(extract is null || RecordBatchValidator.ValidateStored(extract).IsValid, $"Seed {seed}");
        }

        Assert.InRange(refused, 1, 399);
    }

    [Fact]
    public void WireHeader_OfATransactionalBatchWithAWrongMaximum_IsAnonymousAndCorrect()
    {
        var sent = RawClient.Batch(3, producer: 7, sequence: 0);
        sent[22] |= 0x10;
        BinaryPrimitives.WriteInt64BigEndian(sent.AsSpan(35), -1);
        KafkaBatchHeader.Seal(sent, 3);
        var stored = Import(sent, keepsFormat: true);
        RecordBatchHeader.PatchBaseOffset(stored, 100);
        RecordBatchHeader.PatchTerm(stored, 9);

        var wire = ToWire(stored);

        Assert.Equal(new(CompressionType.None, false, 1000, -1, -1, -1, 3), KafkaBatchHeader.Read(wire));
        Assert.Equal(100, BinaryPrimitives.ReadInt64BigEndian(wire));
        Assert.Equal(9, BinaryPrimitives.ReadInt32BigEndian(wire.AsSpan(12)));
        Assert.Equal(1002, BinaryPrimitives.ReadInt64BigEndian(wire.AsSpan(35)));
    }

    [Theory]
    [InlineData("delivery header")]
    [InlineData("reply header")]
    [InlineData("no timestamp")]
    [InlineData("offset delta")]
    [InlineData("above a frame")]
    [InlineData("gzip without trailer")]
    [InlineData("lz4 with trailing bytes")]
    [InlineData("lz4 with a wrong header checksum")]
    [InlineData("lz4 with a wrong content checksum")]
    [InlineData("zstd with a skippable frame")]
    public void Import_OfABatchThatCannotBeServedAsItCame_Transcodes(string kind)
    {
        var (plain, record) = (RawClient.Batch(), new BatchRecord(0, 1000, null, new byte[1], []));
        var lz4 = Compress(plain, "lz4");
        var sent = kind switch
        {
            "delivery header" => Of(record with { Headers = [new("clusterlog.priority", "3"u8.ToArray())] }),
            "reply header" => Of(record with { Headers = [new(ReplyNames.TopicHeader, "a"u8.ToArray())] }),
            "no timestamp" => Of(record with { Timestamp = -1 }),
            "offset delta" => [.. plain[..64], 2, .. plain[65..]],
            "above a frame" => Compress(RawClient.Batch(9, bytes: 1_000_000), "zstd"),
            "gzip without trailer" => Compress(plain, "gzip")[..^8],
            "lz4 with trailing bytes" => [.. lz4, 0],
            "lz4 with a wrong header checksum" => [.. lz4[..67], 0, .. lz4[68..]],
            "lz4 with a wrong content checksum" => WithContentChecksum(lz4, 0),
            _ => [.. Compress(plain, "zstd"), 0x50, 0x2a, 0x4d, 0x18, 0, 0, 0, 0],
        };
        KafkaBatchHeader.Seal(sent, BinaryPrimitives.ReadInt32BigEndian(sent.AsSpan(57)));

        Assert.Equal(Import(sent, keepsFormat: false), Import(sent, keepsFormat: true));
    }

    [Fact]
    public void Import_OfLz4WithAContentChecksum_KeepsIt()
    {
        var plain = RawClient.Batch();
        var sent = WithContentChecksum(Compress(plain, "lz4"), XxHash32.HashToUInt32(plain.AsSpan(61)));
        KafkaBatchHeader.Seal(sent, 1);

        Assert.Equal(sent[61..], Import(sent, keepsFormat: true)[KafkaBatch.RecordsAt..]);
    }

    [Fact]
    public void Validate_OfAKafkaBatchFromANativeProducer_Refuses()
    {
        var stored = Import(RawClient.Batch(), keepsFormat: true);

        Assert.True(RecordBatchValidator.ValidateStored(stored).IsValid);
        Assert.Equal(ErrorCode.InvalidBatch, RecordBatchValidator.Validate(stored).Error);
    }

    private static void AssertEquivalent(byte[] native, byte[] stored, Random random)
    {
        Assert.Equal(Describe(native), Describe(stored));
        Assert.Equal(native, KafkaBatch.ToNative(stored, compress: true));
        Assert.InRange(KafkaBatch.ToNative(stored, compress: false)!.Length, 1, KafkaBatch.NativeBytesMax(stored));

        var first = random.Next(3);
        AssertSameCut(CompactedBatch.TryExtract(native, first, 4), CompactedBatch.TryExtract(stored, first, 4));
        AssertSameCut(CompactedBatch.TryCompact(native, Keeps), CompactedBatch.TryCompact(stored, Keeps));

        bool Keeps(BatchRecord record) => record.Offset != first;

        // Apart from the checksums and the original length, which identify the stored batch.
        void AssertSameCut(byte[]? expected, byte[]? found)
        {
            Assert.Equal(expected?[RecordBatchHeader.LengthAt..72], found?[RecordBatchHeader.LengthAt..72]);
            Assert.Equal(expected?[CompactedBatch.RecordsAt..], found?[CompactedBatch.RecordsAt..]);
            Assert.Equal(BitConverter.ToUInt32(stored, RecordBatchHeader.CrcAt), CompactedBatch.OriginalCrc(found));
            Assert.Equal(stored.Length, CompactedBatch.OriginalLength(found));
        }
    }

    // Sizes and deltas lie on both sides of the bounds of MessagePack's and the varints' forms.
    private static BatchRecord[] RandomRecords(Random random)
    {
        int[] sizes = [0, 1, 31, 32, 63, 64, 255, 256, 300];
        long[] deltas = [0, 1, 127, 128, 255, 256, 65535, 65536, 1L << 32, -1, -32, -33, -128, -129, -32769, -1L << 32];
        int[] headerCounts = [0, 0, 1, 2, 15, 16];
        return [.. Enumerable.Range(0, random.Next(4, 10)).Select(i => new BatchRecord(
            i,
            1_700_000_000_000 + (i == 0 ? 0 : Pick(deltas)),
            Bytes(),
            random.Next(60) == 0 ? new byte[random.Next(65535, 65537)] : Bytes(),
            [.. Enumerable.Range(0, Pick(headerCounts)).Select(_ => new RecordHeader(Name(), Bytes()))]))];

        T Pick<T>(T[] values) => values[random.Next(values.Length)];

        string Name() => new(random.Next(4) == 0 ? 'é' : 'h', Pick(sizes));

        ReadOnlyMemory<byte>? Bytes() =>
            random.Next(5) == 0 ? default(ReadOnlyMemory<byte>?) : random.GetItems("ab"u8, Pick(sizes));
    }

    private static List<string> Describe(byte[] batch)
    {
        var opened = RecordBatchReader.TryOpen(batch, out var reader);
        Assert.True(opened.IsValid, opened.Message);
        var header = reader.Header;
        List<string> lines = [$"{header.BaseTimestamp} {header.MaxTimestamp} {header.ProducerId}"];
        lines.Add($"{header.BaseSequence} {AppendTimeBatch.Is(header, reader.Records.Span)}");
        while (reader.TryRead(out var record))
        {
            lines.Add($"{record.Offset} {record.Timestamp} {Hex(record.Key)} {Hex(record.Value)}");
            lines.AddRange(record.Headers.Select(static one => $"{one.Key}={Hex(one.Value)}"));
        }

        Assert.Null(reader.Error);
        return lines;

        static string Hex(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : "null";
    }

    private static byte[] ToWire(byte[] stored)
    {
        byte[] wire = [.. new byte[KafkaBatch.WireHeaderBytes], .. stored[KafkaBatch.RecordsAt..]];
        KafkaBatch.WriteWireHeader(stored, wire);
        return wire;
    }

    private static byte[] WithContentChecksum(byte[] lz4, uint checksum) =>
        [.. lz4[..65], 0x64, 0x40, 0xa7, .. lz4[68..], .. BitConverter.GetBytes(checksum)];

    private static (byte[] Stored, KafkaError Error) TryImport(byte[] sent, bool keepsFormat)
    {
        try
        {
            return (Import(sent, keepsFormat), KafkaError.None);
        }
        catch (KafkaErrorException refusal)
        {
            return ([], refusal.Error);
        }
    }
}
