using System.Buffers.Binary;

namespace ClusterLog.Chaos.Tests.Network;

/// <summary>A record batch by its layout in docs/reference/protocol/record-batches.md, as far as a passer-by can see it.</summary>
internal static class TestBatch
{
    public const int DamagedFrom = 26;

    public static byte[] Create(int bytes)
    {
        var batch = new byte[bytes];
        BinaryPrimitives.WriteInt32LittleEndian(batch.AsSpan(20), bytes);
        batch[24] = 1;
        BinaryPrimitives.WriteInt32LittleEndian(batch.AsSpan(28), 2);
        BinaryPrimitives.WriteInt64LittleEndian(batch.AsSpan(32), 1_700_000_000_000);
        BinaryPrimitives.WriteInt64LittleEndian(batch.AsSpan(40), 1_700_000_000_005);
        BinaryPrimitives.WriteInt32LittleEndian(batch.AsSpan(64), 3);
        return batch;
    }
}
