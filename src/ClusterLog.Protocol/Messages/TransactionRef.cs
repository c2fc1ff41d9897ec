using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Two appended fields that make a request part of a transaction.</summary>
internal readonly record struct TransactionRef(long ProducerId, int Epoch)
{
    public const int FieldCount = 2;

    public static TransactionRef? ReadAppended(ref WireReader reader, ref int left)
    {
        if (left == 1)
        {
            // Ignoring it would apply the request outside its transaction.
            reader.Fail("a producer id and an epoch", "one field");
        }

        if (left < FieldCount)
        {
            return null;
        }

        left -= FieldCount;
        return new(reader.ReadInt64(), reader.ReadInt32());
    }

    public void Write(ref WireWriter writer)
    {
        writer.Write(ProducerId);
        writer.Write(Epoch);
    }
}
