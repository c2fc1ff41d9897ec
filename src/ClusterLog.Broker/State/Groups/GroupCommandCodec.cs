using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// The commands of a group coordinator's log. Each <see cref="GroupCommand"/> declares its own kind. A command that is
/// part of a transaction follows the prefix <c>[21, producerId, epoch]</c>.
/// </summary>
[CommandFamily(typeof(GroupCommand), "a group coordinator command", Capacity = 64)]
internal static partial class GroupCommandCodec
{
    private const int Staged = 21;
    private const int StagedFieldCount = 2;

    private static bool TryWrite(ref WireWriter writer, GroupCommand command)
    {
        if (command.Transaction is not { } producer)
        {
            return false;
        }

        WriteHeader(ref writer, Staged, StagedFieldCount);
        TransactionCodec.Write(ref writer, producer);
        WriteKind(ref writer, command);
        return true;
    }

    // The prefix cannot be extended, so its field count is not used.
    [Command(Staged)]
    private static GroupCommand? ReadStaged(ref WireReader reader, int _)
    {
        var producer = TransactionCodec.ReadProducer(ref reader);
        var (count, kind) = (reader.ReadArrayHeader(), reader.ReadInt32());
        if (kind == Staged)
        {
            reader.Fail("a command after the transaction prefix", "another prefix");
        }

        return Read(ref reader, kind, count) is { } command ? command with { Transaction = producer } : null;
    }
}
