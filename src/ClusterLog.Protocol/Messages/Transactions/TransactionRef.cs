using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The appended field that makes a request part of a transaction: <c>[producerId, epoch]</c>.</summary>
internal readonly record struct TransactionRef(long ProducerId, int Epoch)
{
    private const int FieldCount = 2;

    public static TransactionRef? ReadAppended(ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return null;
        }

        left--;
        if (reader.TryReadNil())
        {
            return null;
        }

        var extra = WireArray.ReadHeader(ref reader, FieldCount);
        var transaction = new TransactionRef(reader.ReadInt64(), reader.ReadInt32());
        WireArray.SkipFields(ref reader, extra);
        return transaction;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(ProducerId);
        writer.Write(Epoch);
    }
}
