using System.Buffers;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// The commands of a coordinator as MessagePack arrays that begin with their kind. They stand in logs for ever: never reuse a kind,
/// append fields only at the end. A reader skips fields that it does not know.
/// <code>
/// 1 Join     [1, group, member, at, limits]                                     member: <see cref="GroupFields"/>
/// 2 Release  [2, group, [[topic, partition, grantedAt] ...]]
/// 3 Leave    [3, group, [memberId ...], isExpired, at]
/// 4 Commit   [4, group, memberId, at, limits, [[topic, createdAt, partition, epoch, offset, note] ...]]
/// 5 Plan     [5, group, changedAt, metadataAt, [number ...], [[topic, createdAt, [member ...], firstAdded?] ...], [[topic, createdAt] ...]]
/// 6 Delete   [6, group]
/// 7 Forget   [7, group, usedAt]
/// 8 Note     [8, metadataEntry]
/// 9 to 13    <see cref="KafkaCommandCodec"/>
///   limits   [groupsMax, membersMax, offsetsMax, bytesMax]
/// 20                 <see cref="ParticipantCommand"/>
/// 21 Staged          [21, producerId, epoch], followed by a commit command
/// </code>
/// </summary>
internal static partial class GroupCommandCodec
{
    private const int Join = 1;
    private const int Release = 2;
    private const int Leave = 3;
    private const int Commit = 4;
    private const int Plan = 5;
    private const int Delete = 6;
    private const int Forget = 7;
    private const int Note = 8;
    private const int Staged = 21;

    public static ReadOnlyMemory<byte> Encode(GroupCommand command)
    {
        var output = new ArrayBufferWriter<byte>(initialCapacity: 64);
        var writer = new WireWriter(output);
        if (command.Transaction is { } producer)
        {
            writer.WriteArrayHeader(3);
            writer.Write(Staged);
            TransactionCodec.Write(ref writer, producer);
        }

        Write(ref writer, command);
        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>Decodes a command; null with the reason in words where the bytes are none that this version knows.</summary>
    public static GroupCommand? Decode(ReadOnlyMemory<byte> bytes, out string? error)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        ProducerEpoch? transaction = null;
        if (kind == Staged)
        {
            (transaction, count, kind) = (TransactionCodec.ReadProducer(ref reader), reader.ReadArrayHeader(), reader.ReadInt32());
        }

        var known = FieldCount(kind);
        if (reader.Ok && (known == 0 || count < known))
        {
            reader.Fail(
                known == 0 ? "a coordinator's command of a known kind" : $"{known} fields of a coordinator's command of kind {kind}",
                known == 0 ? $"kind {kind}" : $"{count}");
        }

        var command = reader.Ok ? Read(ref reader, kind) : null;
        for (var field = known; field < count && reader.Ok; field++)
        {
            reader.Skip();
        }

        error = reader.Error;
        return !reader.Ok ? null : transaction is null ? command : command! with { Transaction = transaction };
    }

    private static int FieldCount(int kind) => kind switch
    {
        Delete or Note => 2,
        Release or Forget => 3,
        Join or Leave or ParticipantCommand.Kind => 5,
        Commit => 6,
        Plan => 7,
        _ => KafkaCommandCodec.FieldCount(kind),
    };

    private static GroupCommand? Read(ref WireReader reader, int kind) => kind switch
    {
        Note => new NoteAssignmentCommand(new LogIndex(reader.ReadUInt64())),
        Join => new JoinCommand(reader.ReadString(), GroupFields.ReadMember(ref reader), reader.ReadInt64(), ReadLimits(ref reader)),
        Release => new ReleaseCommand(reader.ReadString(), GroupFields.ReadList(ref reader, ReadRelease)),
        Leave => new LeaveCommand(
            reader.ReadString(), GroupFields.ReadTexts(ref reader), reader.ReadBoolean(), reader.ReadInt64()),
        Commit => new CommitCommand(
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadInt64(),
            ReadLimits(ref reader),
            GroupFields.ReadList(ref reader, static (ref element) => ReadOffset(ref element, offsetMin: 0))),
        Plan => new PlanCommand(
            reader.ReadString(),
            reader.ReadInt64(),
            reader.ReadInt64(),
            GroupFields.ReadList(ref reader, static (ref WireReader element) => element.ReadInt64()),
            GroupFields.ReadList(ref reader, ReadPlanned),
            GroupFields.ReadList(ref reader, ReadDeleted)),
        Delete => new DeleteCommand(reader.ReadString()),
        Forget => new ForgetCommand(reader.ReadString(), reader.ReadInt64()),
        ParticipantCommand.Kind => new GroupParticipantCommand(ParticipantCommand.Read(ref reader, FieldCount(kind))),
        _ => KafkaCommandCodec.Read(ref reader, kind),
    };
}
