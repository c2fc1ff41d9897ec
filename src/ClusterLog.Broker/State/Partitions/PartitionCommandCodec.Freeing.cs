using System.Buffers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Which records go behind those that are not done.</content>
internal static partial class PartitionCommandCodec
{
    private const int Free = 8;
    private const int FreeFieldCount = 2;

    public static ReadOnlyMemory<byte> Encode(FreeCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FreeFieldCount);
        writer.Write(Free);
        QueueRangesCodec.Write(ref writer, command.Ranges, start: 0);
        writer.Flush();
        return output.WrittenMemory;
    }

    private static FreeCommand ReadFree(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, FreeFieldCount, "records to be freed");
        var command = new FreeCommand(QueueRangesCodec.ReadKept(ref reader, start: 0, end: long.MaxValue));
        StateFields.SkipRest(ref reader, count, FreeFieldCount);
        return command;
    }
}
