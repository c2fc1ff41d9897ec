using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Links.Tests.Partitions;

public sealed class CopiedTransactionTests
{
    private static readonly CopiedTransaction[] Three =
        [new(new(7, 1, 0, 9), SeenAtMs: 100), new(new(8, 1, 2, 3), 200), new(new(7, 2, 10, 11), 300)];

    [Fact]
    public void Limit_TooMany_MergesTheOldestWithoutLosingAnOffset()
    {
        CopiedTransaction[] expected = [new(new(CopiedTransaction.AnyProducer, -1, 0, 9), 200), Three[2]];
        Assert.Equal(expected, CopiedTransaction.Limit(Three, 2).ToArray());
        Assert.Equal(Three, CopiedTransaction.Limit(Three, 3).ToArray());
    }

    [Theory]
    [InlineData(0, "98C20000FF00000000")]
    [InlineData(1, "99C20000FF000000009192940701000964")]
    public void MirrorProgress_InASnapshot_KeepsItsTransactions(int count, string expected)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(bytes);
        MirrorProgress.Write(ref writer, MirrorProgress.Initial with { Transactions = [.. Three.Take(count)] });
        writer.Flush();
        var reader = new WireReader(new ReadOnlySequence<byte>(bytes.WrittenMemory));

        Assert.Equal(expected, Convert.ToHexString(bytes.WrittenSpan));
        Assert.Equal(Three[..count], MirrorProgress.Read(ref reader).Transactions.ToArray());
    }
}
