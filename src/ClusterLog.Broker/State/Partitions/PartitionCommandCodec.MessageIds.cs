using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <content>What the log says of message ids besides the batches that have them.</content>
internal static partial class PartitionCommandCodec
{
    private const int MessageIdClock = 6;
    private const int MessageIdClockFieldCount = 3;
    private const int Duplicates = 7;
    private const int DuplicatesFieldCount = 6;

    public static ReadOnlyMemory<byte> Encode(MessageIdClockCommand command) =>
        Encode(MessageIdClock, command.ClockMs, command.KeepMs);

    public static ReadOnlyMemory<byte> Encode(DuplicatesCommand command) => Encode(
        Duplicates,
        command.ProducerId,
        command.Epoch,
        command.Batch.BaseSequence,
        command.Batch.RecordCount,
        command.Batch.BaseOffset);

    private static MessageIdClockCommand ReadMessageIdClock(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, MessageIdClockFieldCount, "a clock of message ids");
        var command = new MessageIdClockCommand(ReadNumber(ref reader, "a time"), ReadNumber(ref reader, "a time"));
        StateFields.SkipRest(ref reader, count, MessageIdClockFieldCount);
        return command;
    }

    private static DuplicatesCommand ReadDuplicates(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, DuplicatesFieldCount, "a batch of duplicates");
        var (producer, epoch) = (ReadNumber(ref reader, "a producer"), reader.ReadInt32());
        var batch = new AppendedBatch(reader.ReadInt32(), reader.ReadInt32(), ReadNumber(ref reader, "an offset"));
        if (reader.Ok && (epoch < 0 || batch.BaseSequence < 0 || batch.RecordCount < 1))
        {
            reader.Fail("an epoch and a sequence of at least 0 and 1 or more records", $"epoch {epoch} and {batch}");
        }

        StateFields.SkipRest(ref reader, count, DuplicatesFieldCount);
        return new DuplicatesCommand(producer, epoch, batch);
    }
}
