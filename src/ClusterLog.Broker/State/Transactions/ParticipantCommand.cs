using System.Buffers;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>Opens or ends a transaction on a partition or group coordinator: <c>[20, producerId, epoch, number, isCommitted or nil]</c>.</summary>
/// <param name="Number">Rises with each transaction of the producer.</param>
/// <param name="IsCommitted">Null opens it.</param>
internal sealed record ParticipantCommand(ProducerEpoch Producer, long Number, bool? IsCommitted) : IPartitionCommand
{
    public const int Kind = 20;

    private const int FieldCount = 5;

    /// <summary>Reads what follows the kind.</summary>
    public static ParticipantCommand Read(ref WireReader reader, int count)
    {
        TransactionCodec.RequireFields(ref reader, count, FieldCount);
        return new(TransactionCodec.ReadProducer(ref reader), reader.ReadInt64(), OptionalField.ReadBoolean(ref reader));
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        Write(ref writer);
        writer.Flush();
        return output.WrittenMemory;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        TransactionCodec.Write(ref writer, Producer);
        writer.Write(Number);
        OptionalField.Write(ref writer, IsCommitted);
    }
}
