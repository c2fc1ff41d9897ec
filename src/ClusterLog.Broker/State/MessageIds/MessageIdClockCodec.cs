using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>The partition command <c>[6, clockMs, keepMs]</c>.</summary>
internal static class MessageIdClockCodec
{
    public const int Kind = 6;

    private const int FieldCount = 3;

    public static ReadOnlyMemory<byte> Encode(MessageIdClockCommand command) =>
        CommandFields.Encode(Kind, command.ClockMs, command.KeepMs);

    /// <summary>Reads the fields after the kind.</summary>
    public static MessageIdClockCommand Read(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, FieldCount, "a clock of message ids");
        var command = new MessageIdClockCommand(
            CommandFields.ReadNumber(ref reader, "a time"), CommandFields.ReadNumber(ref reader, "a time"));
        StateFields.SkipRest(ref reader, count, FieldCount);
        return command;
    }
}
