using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// Kinds 9 to 13 of <see cref="GroupCommandCodec"/>. For assignment and topics, see <see cref="KafkaFields"/>.
/// <code>
///  9 Join           [9, group, member, isNew, at, limits]
/// 10 Sync           [10, group, memberId, instanceId, generation, bytesMax, [[memberId, assignment] ...]]
/// 11 PhaseTimeout   [11, group, phaseAt, at]
/// 12 Commit         [12, group, memberId, instanceId, generation, at, limits, [[the fields of kind 4's offsets, leaderEpoch?] ...]]
/// 13 DeleteOffsets  [13, group, topics]
/// </code>
/// </summary>
internal static class KafkaCommandCodec
{
    private const int Join = 9;
    private const int Sync = 10;
    private const int PhaseTimeout = 11;
    private const int Commit = 12;
    private const int DeleteOffsets = 13;

    public static int FieldCount(int kind) => kind switch
    {
        DeleteOffsets => 3,
        PhaseTimeout => 4,
        Join => 6,
        Sync => 7,
        Commit => 8,
        _ => 0,
    };

    public static void Write(ref WireWriter writer, GroupCommand command)
    {
        switch (command)
        {
            case KafkaJoinCommand join:
                GroupCommandCodec.WriteHeader(ref writer, Join, join.Group);
                GroupFields.Write(ref writer, join.Member);
                writer.Write(join.IsNew);
                writer.Write(join.At);
                GroupCommandCodec.Write(ref writer, join.Limits);
                break;
            case SyncCommand sync:
                GroupCommandCodec.WriteHeader(ref writer, Sync, sync.Group);
                Write(ref writer, sync.Claim);
                writer.Write(sync.BytesMax);
                writer.WriteArrayHeader(sync.Assignments.Length);
                foreach (var (member, assignment) in sync.Assignments)
                {
                    writer.WriteArrayHeader(KafkaFields.Pair);
                    writer.Write(member);
                    KafkaFields.Write(ref writer, assignment);
                }

                break;
            case PhaseTimeoutCommand timeout:
                GroupCommandCodec.WriteHeader(ref writer, PhaseTimeout, timeout.Group);
                writer.Write(timeout.PhaseAt);
                writer.Write(timeout.At);
                break;
            case KafkaCommitCommand commit:
                GroupCommandCodec.WriteHeader(ref writer, Commit, commit.Group);
                Write(ref writer, commit.Claim);
                writer.Write(commit.At);
                GroupCommandCodec.Write(ref writer, commit.Limits);
                GroupCommandCodec.WriteOffsets(ref writer, commit.Offsets);
                break;
            case DeleteOffsetsCommand delete:
                GroupCommandCodec.WriteHeader(ref writer, DeleteOffsets, delete.Group);
                KafkaFields.Write(ref writer, delete.Topics);
                break;
            default:
                throw new InvalidOperationException($"{command.GetType().Name} has no layout.");
        }
    }

    public static GroupCommand? Read(ref WireReader reader, int kind) => kind switch
    {
        Join => new KafkaJoinCommand(
            reader.ReadString(), GroupFields.ReadMember(ref reader), reader.ReadBoolean(), reader.ReadInt64(), GroupCommandCodec.ReadLimits(ref reader)),
        Sync => new SyncCommand(
            reader.ReadString(),
            ReadClaim(ref reader),
            reader.ReadInt64(),
            KafkaFields.ReadPairs(ref reader, static (ref pair) => (pair.ReadString(), KafkaFields.ReadAssignment(ref pair)))),
        PhaseTimeout => new PhaseTimeoutCommand(reader.ReadString(), reader.ReadInt64(), reader.ReadInt64()),
        Commit => new KafkaCommitCommand(
            reader.ReadString(),
            ReadClaim(ref reader),
            reader.ReadInt64(),
            GroupCommandCodec.ReadLimits(ref reader),
            GroupFields.ReadList(ref reader, static (ref element) => GroupCommandCodec.ReadOffset(ref element, GroupPartition.NoOffset))),
        DeleteOffsets => new DeleteOffsetsCommand(reader.ReadString(), KafkaFields.ReadTopics(ref reader)),
        _ => null,
    };

    private static void Write(ref WireWriter writer, MemberClaim claim)
    {
        writer.Write(claim.MemberId);
        writer.Write(claim.InstanceId);
        writer.Write(claim.Generation);
    }

    private static MemberClaim ReadClaim(ref WireReader reader) => new(reader.ReadString(), reader.ReadString(), reader.ReadInt32());
}
