using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Tests.Batches;

/// <summary>The hashes of keys in a delivery block.</summary>
public sealed class KeyHashColumnTests
{
    private static readonly DeliveryAttributes Hashed = new() { KeyHash = DeliveryAttributes.HashOf("k"u8) };

    [Fact]
    public void Build_OfHashesAlone_PutsThemBehindAllThatEarlierVersionsRead()
    {
        var batch = Build(Hashed, default);
        Assert.Equal("11000000" + "96C0C0C0C000" + "92CFF65028A929C3548200", Convert.ToHexString(batch, RecordBatchHeader.Size, 21));
        Assert.True(RecordBatchValidator.Validate(batch).IsValid);
        var block = BlockOf(batch);
        Assert.Equal((Hashed, default(DeliveryAttributes)), (block[0], block[1]));

        // What replicas make of the batch, which has to be the same in all versions.
        Assert.Equal((true, false), (block.HasMessageIds, block.IsAboutDelivery));
    }

    [Fact]
    public void TryMake_WithoutADuplicate_KeepsTheHashesOfTheOthers()
    {
        var batch = Build(new DeliveryAttributes { KeyHash = 5, Priority = 1, MessageId = "a" }, Hashed);
        Assert.True(DistinctBatch.TryMake(batch, static index => index == 1, out var distinct).IsValid);
        var block = BlockOf(distinct);
        Assert.Equal((Hashed, 2, true), (block[0], block.ProducedCount, block.IsAboutDelivery));
    }

    [Fact]
    public void OfCopy_OfARecordWithAHash_HasNone() => Assert.True(Hashed.OfCopy().IsNone);

    private static byte[] Build(params DeliveryAttributes[] deliveries)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var delivery in deliveries)
        {
            builder.Append(0, null, new byte[1], delivery: delivery);
        }

        return builder.Build().ToArray();
    }

    private static DeliveryBlock BlockOf(byte[] batch)
    {
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        Assert.True(DeliveryBlock.TryRead(batch, header, out var block, out var problem), problem);
        return block;
    }
}
