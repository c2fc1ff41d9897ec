using System.Buffers;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Adds acks to an open transaction: <c>[21, producerId, epoch, [ack ...], now]</c>.</summary>
/// <param name="Now">The leader's time in Unix ms. A lease that has expired by then is refused.</param>
internal sealed record HoldAcksCommand(ProducerEpoch Producer, IReadOnlyList<HeldAck> Acks, long Now = 0) : IPartitionCommand
{
    public const int Kind = 21;

    private const int FieldCount = 5;

    /// <summary>Reads what follows the kind.</summary>
    public static HoldAcksCommand Read(ref WireReader reader, int count)
    {
        TransactionCodec.RequireFields(ref reader, count, FieldCount);
        return new(TransactionCodec.ReadProducer(ref reader), WireList.Read(ref reader, HeldAck.Read), reader.ReadInt64());
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        TransactionCodec.Write(ref writer, Producer);
        writer.WriteArrayHeader(Acks.Count);
        foreach (var ack in Acks)
        {
            ack.Write(ref writer);
        }

        writer.Write(Now);
        writer.Flush();
        return output.WrittenMemory;
    }
}
