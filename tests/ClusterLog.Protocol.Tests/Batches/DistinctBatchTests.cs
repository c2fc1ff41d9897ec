using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Tests.Golden;

namespace ClusterLog.Protocol.Tests.Batches;

public class DistinctBatchTests
{
    [Fact]
    public void TryMake_OfTheGoldenBatch_GivesTheGoldenBytes()
    {
        Assert.True(
            DistinctBatch.TryMake(GoldenFrames.Of("Batch.MessageIds"), record => record != 1, out var distinct).IsValid);
        Assert.Equal(Convert.ToHexString(GoldenFrames.Of("Batch.MessageIds.Distinct")), Convert.ToHexString(distinct));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public void TryMake_GivesABatchThatCanBeStored_WithTheProducersSequences_AndTheRecordsAsTheyWere(CompressionType compression)
    {
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < 50; i++)
        {
            var delivery = i % 3 == 0 ? default : new DeliveryAttributes { MessageId = $"m-{i}" };
            builder.Append(1_000 + i, new[] { (byte)i }, new byte[i], [new("h", new byte[3])], delivery);
        }

        builder.Compress(compression);
        var batch = builder.Build(producerId: 7, producerEpoch: 2, baseSequence: 100).ToArray();
        Assert.True(DistinctBatch.TryMake(batch, record => record % 5 == 0, out var distinct).IsValid);
        Assert.Equal(BatchValidation.Valid, RecordBatchValidator.ValidateStored(distinct));
        Assert.True(RecordBatchHeader.TryRead(distinct, out var header));
        Assert.Equal((7, 2, 100, 10, 10), (header.ProducerId, header.ProducerEpoch, header.BaseSequence, header.RecordCount, header.OffsetCount));
        Assert.Equal(compression, header.Attributes.Compression);
        Assert.True(DeliveryBlock.TryRead(distinct, header, out var block, out _));
        Assert.Equal(50, block.ProducedCount);

        Assert.True(RecordBatchReader.TryOpen(distinct, out var reader).IsValid);
        for (var i = 0; i < 10; i++)
        {
            Assert.True(reader.TryRead(out var record), reader.Error);
            Assert.Equal((i, 1_000 + (5 * i), 5 * i, 1), (record.Offset, record.Timestamp, record.Value!.Value.Length, record.Headers.Length));
            Assert.Equal(5 * i, record.Key!.Value.Span[0]);
            Assert.Equal(i % 3 == 0 ? "" : $"m-{5 * i}", record.Delivery.MessageId);
        }

        Assert.False(reader.TryRead(out _));
        Assert.Null(reader.Error);
    }

    [Fact]
    public void TryMake_OfABatchWithoutRecordsBehindItsHeader_SaysWhatIsWrong()
    {
        byte[] batch = [.. GoldenFrames.Of("Batch.MessageIds")];
        batch[^1] = 0xC1;
        RecordBatchHeader.Seal(batch);
        Assert.Equal(ErrorCode.InvalidBatch, DistinctBatch.TryMake(batch, record => record != 1, out _).Error);
    }
}
