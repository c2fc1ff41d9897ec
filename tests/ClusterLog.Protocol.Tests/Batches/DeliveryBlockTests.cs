using System.Buffers;
using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Tests.Frames;
using ClusterLog.Protocol.Tests.Golden;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterLog.Protocol.Tests.Batches;

public class DeliveryBlockTests
{
    private const long Due = 1700000060000;

    private static readonly DeliveryAttributes[] Golden = [new(0, Due, "orders.eu"), new(31, Due, string.Empty), new(5, Due, "orders.eu")];

    private delegate void Columns(ref WireWriter writer);

    [Fact]
    public void Build_OfTheGoldenRecords_GivesTheGoldenBytes_AndSoDoesCompacting()
    {
        using var builder = new RecordBatchBuilder();
        foreach (var (value, delivery) in "abc".Zip(Golden))
        {
            builder.Append(Due - 60_000, null, new[] { (byte)value }, delivery: delivery);
        }

        var batch = builder.Build().ToArray();
        Assert.Equal(Convert.ToHexString(GoldenFrames.Of("Batch.Deliveries")), Convert.ToHexString(batch));
        var compacted = CompactedBatch.TryCompact(batch, record => record.Offset != 1)!;
        Assert.Equal(
            Convert.ToHexString(GoldenFrames.Of("Batch.Deliveries.Compacted")), Convert.ToHexString(compacted));
        Assert.Equal(Golden, Read(GoldenFrames.Of("Batch.Deliveries")));
        Assert.Equal([Golden[0], Golden[2]], Read(GoldenFrames.Of("Batch.Deliveries.Compacted")));
    }

    [Fact]
    public void Block_OfMessageIdsAlone_StaysThat_AndOneAboutDelivery_TooWhateverRecordsGo()
    {
        var ids = GoldenFrames.Of("Batch.MessageIds");
        Assert.Equal(Convert.ToHexString(ids), Convert.ToHexString(BuildIds("m-1", "m-2", "m-3")));
        Assert.Equal(["m-1", "m-2", "m-3"], Read(ids).Select(delivery => delivery.MessageId));
        Assert.Equal((true, false), ShapeOf(ids));
        Assert.Equal((true, false), ShapeOf(CompactedBatch.TryCompact(ids, record => record.Offset == 1)!));
        Assert.Equal((true, false), ShapeOf(CompactedBatch.TryCompact(ids, _ => false)!));

        var mixed = Build(CompressionType.None, [new(5, 0, ""), new DeliveryAttributes { MessageId = "m" }]);
        Assert.Equal((true, true), ShapeOf(mixed));
        var left = CompactedBatch.TryCompact(mixed, record => record.Offset == 1)!;
        Assert.Equal([new DeliveryAttributes { MessageId = "m" }], Read(left));
        Assert.Equal((true, true), ShapeOf(left));
        Assert.Equal((true, true), ShapeOf(CompactedBatch.TryCompact(left, _ => false)!));
        Assert.Equal((false, true), ShapeOf(GoldenFrames.Of("Batch.Deliveries.Compacted")));

        static (bool HasMessageIds, bool IsAboutDelivery) ShapeOf(byte[] batch)
        {
            Assert.True(DeliveryBlock.TryRead(batch, HeaderOf(batch), out var block, out var problem), problem);
            Assert.Equal(block.HasMessageIds, DeliveryBlock.MayHaveMessageIds(batch, HeaderOf(batch)));
            return (block.HasMessageIds, block.IsAboutDelivery);
        }

        static byte[] BuildIds(params string[] ids)
        {
            using var builder = new RecordBatchBuilder();
            for (var i = 0; i < ids.Length; i++)
            {
                builder.Append(Due - 60_000, null, new[] { (byte)('a' + i) }, delivery: new DeliveryAttributes { MessageId = ids[i] });
            }

            return builder.Build().ToArray();
        }
    }

    [Fact]
    public void Build_OfRecordsThatSayNothing_HasNoBlock()
    {
        var plain = Build(CompressionType.None, [default, default]);
        Assert.False(HeaderOf(plain).Attributes.HasDeliveries);
        Assert.Equal(RecordBatchHeader.Size, HeaderOf(plain).RecordsAt);
        Assert.Equal([default, default], Read(plain));
    }

    [Fact]
    public void Build_OfAnyRecords_GivesWhatTheySay_CompressedAndCutAndCompacted()
    {
        var property = Prop.ForAll(Deliveries().ToArbitrary(), deliveries =>
        {
            foreach (var compression in new[] { CompressionType.None, CompressionType.Gzip })
            {
                var batch = Build(compression, deliveries);
                Assert.Equal(BatchValidation.Valid, RecordBatchValidator.Validate(batch));
                Assert.Equal(deliveries, Read(batch));

                var (first, end) = (deliveries.Length / 3, deliveries.Length);
                Assert.Equal(deliveries[first..end], Read(CompactedBatch.TryExtract(batch, first, end)!));

                var compacted = CompactedBatch.TryCompact(batch, record => record.Offset % 2 == 0);
                Assert.Equal(deliveries.Where((_, i) => i % 2 == 0), Read(compacted ?? batch));
                Assert.Empty(Read(CompactedBatch.TryCompact(compacted ?? batch, _ => false)!));
            }
        });
        Check.One(Config.QuickThrowOnFailure.WithMaxTest(300), property);
    }

    [Fact]
    public void Build_AgainAfterAnAppend_HasABlockOfAllRecords()
    {
        using var builder = new RecordBatchBuilder(0);
        builder.Append(0, null, new byte[300]);
        Assert.Equal([default], Read(builder.Build().ToArray()));
        builder.Append(0, null, new byte[300], delivery: new(5, Due, "eu.orders"));
        Assert.Equal([default, new(5, Due, "eu.orders")], Read(builder.Build().ToArray()));
        builder.Append(0, null, new byte[300]);
        Assert.Equal([default, new(5, Due, "eu.orders"), default], Read(builder.Build().ToArray()));
    }

    [Fact]
    public void TryRead_OfColumnsOfALaterVersion_PassesOverThem()
    {
        var batch = WithBlock((ref writer) =>
        {
            writer.WriteArrayHeader(7);
            writer.Write(7);
            writer.WriteNil();
            writer.WriteNil();
            writer.WriteNil();
            writer.Write(0);
            writer.Write("of a later version");
            writer.WriteArrayHeader(0);
        });
        Assert.Equal(Enumerable.Repeat(new DeliveryAttributes(7, 0, string.Empty), 3), Read(batch));
    }

    [Fact]
    public void Validate_OfABlockThatBreaksARule_SaysWhich()
    {
        Refuses("an array of at least 3 fields, found one of 2", (ref writer) => writer.WriteRaw([0x92, 0xC0, 0xC0]));
        Refuses("a priority of 0 to 31, found 32", (ref writer) => writer.WriteRaw([0x93, 32, 0xC0, 0xC0]));
        Refuses("a value for each of 3 records, found 2", (ref writer) => writer.WriteRaw([0x93, 0x92, 1, 2, 0xC0, 0xC0]));
        Refuses("a time of 0 to 253402300799999 ms, found -1", (ref writer) => writer.WriteRaw([0x93, 0xC0, 0xFF, 0xC0]));
        Refuses("the end of the block, found 1 more bytes", (ref writer) => writer.WriteRaw([0x93, 0xC0, 0xC0, 0xC0, 0xC0]));
        Refuses("found the end of the input", (ref writer) => writer.WriteRaw([]));
        Refuses(
            "a client may not set the produced record count",
            (ref writer) => writer.WriteRaw([0x95, 0xC0, 0xC0, 0xC0, 0xC0, 4]));
        Refuses("a message id of at most 255 bytes, found one of 256", (ref writer) =>
        {
            writer.WriteRaw([0x94, 0xC0, 0xC0, 0xC0]);
            writer.Write(new string('ö', 128));
        });
        Refuses("a routing key of at most 255 bytes, found one of 256", (ref writer) =>
        {
            writer.WriteRaw([0x93, 0xC0, 0xC0]);
            writer.Write(new string('ö', 128));
        });

        static void Refuses(string message, Columns columns)
        {
            var batch = WithBlock(columns);
            var validation = RecordBatchValidator.Validate(batch);
            Assert.Equal(ErrorCode.InvalidBatch, validation.Error);
            Assert.Contains(message, validation.Message, StringComparison.Ordinal);
            if (!message.StartsWith("a client", StringComparison.Ordinal))
            {
                Assert.Equal(ErrorCode.InvalidBatch, RecordBatchReader.TryOpen(batch, out _).Error);
            }
        }
    }

    [Theory]
    [InlineData(63)]
    [InlineData(int.MaxValue)]
    [InlineData(-1)]
    public void Validate_OfABlockThatEndsBehindItsBatch_RefusesIt(int blockBytes)
    {
        byte[] batch = [.. GoldenFrames.Of("Batch.Deliveries")];
        BitConverter.TryWriteBytes(batch.AsSpan(RecordBatchHeader.Size), blockBytes);
        RecordBatchHeader.Seal(batch);
        Assert.Equal(batch.Length, HeaderOf(batch).RecordsAt);
        var validation = RecordBatchValidator.Validate(batch);
        Assert.Equal(ErrorCode.InvalidBatch, validation.Error);
        Assert.Contains($"its length is {(uint)blockBytes} bytes", validation.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void TryRead_OfDamagedBytes_NeverThrows_AndGivesNothingThatIsNotAllowed()
    {
        var seed = Environment.TickCount;
        var mutator = new Mutator(new Random(seed));
        var golden = GoldenFrames.Of("Batch.Deliveries");
        var accepted = 0;
        for (var i = 0; i < 50_000; i++)
        {
            byte[] batch = [.. golden[..RecordBatchHeader.Size], .. mutator.Mutate(golden.AsSpan(RecordBatchHeader.Size)).Span];
            var header = HeaderOf(batch);
            Assert.InRange(header.RecordsAt, RecordBatchHeader.Size, batch.Length);
            var priorities = DeliveryBlock.PrioritiesOf(batch, header);
            if (!DeliveryBlock.TryRead(batch, header, out var block, out var problem))
            {
                Assert.NotEmpty(problem);
                Assert.Equal(default, block[header.RecordCount - 1]);
                continue;
            }

            accepted++;
            var expected = Enumerable.Range(0, header.RecordCount)
                .Aggregate(1u, (all, at) => all | (1u << block[at].Priority));
            Assert.True(expected == (priorities | 1), $"seed {seed}, batch {i}");
            Assert.All(Enumerable.Range(0, header.RecordCount), record =>
            {
                Assert.True(block[record].Priority <= DeliveryAttributes.PriorityMax, $"seed {seed}, batch {i}");
                Assert.InRange(block[record].NotBefore, 0, DeliveryAttributes.NotBeforeMax);
                Assert.InRange(Encoding.UTF8.GetByteCount(block[record].RoutingKey), 0, DeliveryAttributes.RoutingKeyBytesMax);
            });
        }

        // Both must happen often, or the damage tests only one side.
        Assert.InRange(accepted, 500, 49_500);
    }

    /// <summary>The golden batch of three records, with another block.</summary>
    private static byte[] WithBlock(Columns columns)
    {
        var golden = GoldenFrames.Of("Batch.Deliveries");
        var block = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(block);
        columns(ref writer);
        writer.Flush();
        byte[] batch =
        [
            .. golden[..RecordBatchHeader.Size], .. BitConverter.GetBytes(block.WrittenCount), .. block.WrittenSpan,
            .. golden[HeaderOf(golden).RecordsAt..],
        ];
        RecordBatchTests.Reseal(batch);
        return batch;
    }

    private static byte[] Build(CompressionType compression, DeliveryAttributes[] deliveries)
    {
        using var builder = new RecordBatchBuilder(0);
        var value = Encoding.UTF8.GetBytes("a value that comes again and again");
        foreach (var delivery in deliveries)
        {
            var sizeMax = builder.SizeBytesBefore(delivery) + RecordBatchBuilder.RecordBytesMaxOf(null, value, delivery: delivery);
            builder.Append(0, null, value, delivery: delivery);
            Assert.InRange(builder.Build().Length, RecordBatchHeader.Size, sizeMax);
        }

        builder.Compress(compression);
        return builder.Build().ToArray();
    }

    private static RecordBatchHeader HeaderOf(byte[] batch)
    {
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        return header;
    }

    private static List<DeliveryAttributes> Read(byte[] batch)
    {
        var validation = RecordBatchReader.TryOpen(batch, out var reader);
        Assert.True(validation.IsValid, validation.Message);
        Assert.True(DeliveryBlock.TryRead(batch, reader.Header, out var block, out var problem), problem);
        var deliveries = new List<DeliveryAttributes>();
        while (reader.TryRead(out var record))
        {
            Assert.Equal(block[deliveries.Count], record.Delivery);
            deliveries.Add(record.Delivery);
        }

        Assert.Null(reader.Error);
        return deliveries;
    }

    private static Gen<DeliveryAttributes[]> Deliveries()
    {
        var priority = Gen.Choose(0, DeliveryAttributes.PriorityMax).Select(value => (byte)value);
        var notBefore = Gen.Elements(0L, 1L, Due, DeliveryAttributes.NotBeforeMax);
        var routingKey = Gen.Elements(string.Empty, "eu.orders", "größe", new string('x', DeliveryAttributes.RoutingKeyBytesMax));
        var messageId = Gen.Elements(string.Empty, "m-1", new string('x', DeliveryAttributes.MessageIdBytesMax));
        var one = priority.Zip(notBefore).Zip(routingKey).Zip(messageId).Select(all =>
            new DeliveryAttributes(all.Item1.Item1.Item1, all.Item1.Item1.Item2, all.Item1.Item2) { MessageId = all.Item2 });
        return Gen.OneOf(one, Gen.Constant(default(DeliveryAttributes))).NonEmptyListOf().Select(list => list.ToArray());
    }
}
