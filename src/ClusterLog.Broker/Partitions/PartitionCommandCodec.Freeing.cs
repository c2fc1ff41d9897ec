using System.Buffers;
using ClusterLog.Broker.Queues;
using ClusterLog.Broker.Shards;
using ClusterLog.MessagePack;

namespace ClusterLog.Broker.Partitions;

/// <content>Which records go behind those that are not done.</content>
internal static partial class PartitionCommandCodec
{
    private const int Free = 8;
    private const int FreeFieldCount = 2;

    public static ReadOnlyMemory<byte> Encode(FreeCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(output);
        writer.WriteArrayHeader(FreeFieldCount);
        writer.Write(Free);
        QueueRangesCodec.Write(ref writer, command.Ranges, start: 0);
        writer.Flush();
        return output.WrittenMemory;
    }

    private static FreeCommand ReadFree(ref MessagePackReader reader, int count)
    {
        StateFields.Require(ref reader, count, FreeFieldCount, "records to be freed");
        var command = new FreeCommand(QueueRangesCodec.ReadKept(ref reader, start: 0, end: long.MaxValue));
        StateFields.SkipRest(ref reader, count, FreeFieldCount);
        return command;
    }
}
