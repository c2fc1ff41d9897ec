using System.Collections.Immutable;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <content>What stands within the commands.</content>
internal static partial class GroupCommandCodec
{
    private const int LimitsFieldCount = 4;
    private const int ReleaseFieldCount = 3;
    private const int OffsetFieldCount = 6;
    private const int PlannedFieldCount = 3;
    private const int DeletedFieldCount = 2;

    private static void Write(ref WireWriter writer, GroupCommand command)
    {
        switch (command)
        {
            case JoinCommand join:
                WriteHeader(ref writer, Join, join.Group);
                GroupFields.Write(ref writer, join.Member);
                writer.Write(join.At);
                Write(ref writer, join.Limits);
                break;
            case ReleaseCommand release:
                WriteHeader(ref writer, Release, release.Group);
                WriteReleased(ref writer, release);
                break;
            case LeaveCommand leave:
                WriteHeader(ref writer, Leave, leave.Group);
                GroupFields.WriteTexts(ref writer, leave.Members);
                writer.Write(leave.IsExpired);
                writer.Write(leave.At);
                break;
            case CommitCommand commit:
                WriteHeader(ref writer, Commit, commit.Group);
                writer.Write(commit.Member);
                writer.Write(commit.At);
                Write(ref writer, commit.Limits);
                WriteOffsets(ref writer, commit.Offsets);
                break;
            case PlanCommand plan:
                WriteHeader(ref writer, Plan, plan.Group);
                WritePlan(ref writer, plan);
                break;
            case DeleteCommand delete:
                WriteHeader(ref writer, Delete, delete.Group);
                break;
            case ForgetCommand forget:
                WriteHeader(ref writer, Forget, forget.Group);
                writer.Write(forget.UsedAt);
                break;
            case NoteAssignmentCommand note:
                writer.WriteArrayHeader(FieldCount(Note));
                writer.Write(Note);
                writer.Write(note.At.Value);
                break;
            case GroupParticipantCommand participant:
                participant.Command.Write(ref writer);
                break;
            default:
                KafkaCommandCodec.Write(ref writer, command);
                break;
        }
    }

    public static void WriteHeader(ref WireWriter writer, int kind, string group)
    {
        writer.WriteArrayHeader(FieldCount(kind));
        writer.Write(kind);
        writer.Write(group);
    }

    public static void Write(ref WireWriter writer, GroupLimits limits)
    {
        writer.WriteArrayHeader(LimitsFieldCount);
        writer.Write(limits.GroupsMax);
        writer.Write(limits.MembersMax);
        writer.Write(limits.OffsetsMax);
        writer.Write(limits.BytesMax);
    }

    public static GroupLimits ReadLimits(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, LimitsFieldCount, "limits");
        var limits = new GroupLimits(reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64());
        StateFields.SkipRest(ref reader, count, LimitsFieldCount);
        return limits;
    }

    private static void WriteReleased(ref WireWriter writer, ReleaseCommand release)
    {
        writer.WriteArrayHeader(release.Partitions.Length);
        foreach (var (topic, partition, grantedAt) in release.Partitions)
        {
            writer.WriteArrayHeader(ReleaseFieldCount);
            writer.Write(topic);
            writer.Write(partition);
            writer.Write(grantedAt);
        }
    }

    private static (string Topic, int Partition, long GrantedAt) ReadRelease(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, ReleaseFieldCount, "a released partition");
        var released = (reader.ReadString(), reader.ReadInt32(), reader.ReadInt64());
        StateFields.SkipRest(ref reader, count, ReleaseFieldCount);
        return released;
    }

    public static void WriteOffsets(ref WireWriter writer, ImmutableArray<CommittedOffset> offsets)
    {
        writer.WriteArrayHeader(offsets.Length);
        foreach (var offset in offsets)
        {
            writer.WriteArrayHeader(OffsetFieldCount + (offset.LeaderEpoch < 0 ? 0 : 1));
            writer.Write(offset.Topic);
            writer.Write(offset.CreatedAt);
            writer.Write(offset.Partition);
            writer.Write(offset.Epoch);
            writer.Write(offset.Offset);
            writer.Write(offset.Note);
            if (offset.LeaderEpoch >= 0)
            {
                writer.Write(offset.LeaderEpoch);
            }
        }
    }

    public static CommittedOffset ReadOffset(ref WireReader reader, long offsetMin)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, OffsetFieldCount, "an offset");
        var offset = new CommittedOffset(
            reader.ReadString(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadString(),
            count > OffsetFieldCount ? reader.ReadInt32() : GroupPartition.NoLeaderEpoch);
        StateFields.SkipRest(ref reader, count, OffsetFieldCount + 1);
        if (reader.Ok && (offset.Partition < 0 || offset.Offset < offsetMin))
        {
            reader.Fail("a partition and an offset of at least 0", $"{offset.Partition} and {offset.Offset}");
        }

        return offset;
    }

    private static void WritePlan(ref WireWriter writer, PlanCommand plan)
    {
        writer.Write(plan.ChangedAt);
        writer.Write(plan.MetadataAt);
        writer.WriteArrayHeader(plan.Members.Length);
        foreach (var number in plan.Members)
        {
            writer.Write(number);
        }

        writer.WriteArrayHeader(plan.Topics.Length);
        foreach (var topic in plan.Topics)
        {
            writer.WriteArrayHeader(PlannedFieldCount + (topic.FirstAdded is null ? 0 : 1));
            writer.Write(topic.Name);
            writer.Write(topic.CreatedAt);
            writer.WriteArrayHeader(topic.Members.Length);
            foreach (var member in topic.Members)
            {
                writer.Write(member);
            }

            if (topic.FirstAdded is { } firstAdded)
            {
                writer.Write(firstAdded);
            }
        }

        writer.WriteArrayHeader(plan.Deleted.Length);
        foreach (var (topic, createdAt) in plan.Deleted)
        {
            writer.WriteArrayHeader(DeletedFieldCount);
            writer.Write(topic);
            writer.Write(createdAt);
        }
    }

    private static PlannedTopic ReadPlanned(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, PlannedFieldCount, "a planned topic");
        var topic = new PlannedTopic(
            reader.ReadString(),
            reader.ReadInt64(),
            GroupFields.ReadList(ref reader, static (ref WireReader element) => element.ReadInt32()),
            count > PlannedFieldCount ? reader.ReadInt32() : null);
        StateFields.SkipRest(ref reader, count, PlannedFieldCount + 1);
        return topic;
    }

    private static (string Topic, long CreatedAt) ReadDeleted(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, DeletedFieldCount, "a deleted topic");
        var topic = (reader.ReadString(), reader.ReadInt64());
        StateFields.SkipRest(ref reader, count, DeletedFieldCount);
        return topic;
    }
}
