using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// A coordinator's state in checkpoints and snapshots: a <see cref="StateEnvelope"/> around one MessagePack array. Groups and topics
/// are in the order of their names, members in that of their ids, so that equal states have equal bytes. Fields are appended at the
/// end; a reader skips those that it does not know.
/// <code>
/// [assignedAt, [group ...], retiredGeneration?, transactions?]
/// group      [name, epoch, changedAt, plannedAt, metadataAt, usedAt, [departed ...], [member ...], [topic ...], classic?]
///            then isShare?, isPaused? and isPauseCopied?, with nil for a missing classic
/// member     [number, epoch, subscribedAt, <see cref="MemberInfo"/>, joinedAt?]
/// topic      [name, createdAt, plannedCount, [partition ...], firstAdded?]
/// partition  nil where nothing is known of it, else
///            [owner, target, grantedAt, revokedAt, offset, note, committedAt, leaderEpoch?]    members by their places, from 1; 0 = none
///            then isCopied?
/// </code>
/// </summary>
internal static partial class GroupTableCodec
{
    /// <summary>The version of the layout; raised when old fields change their meaning.</summary>
    public const byte Version = 1;

    private const int FieldCount = 2;
    private const int GroupFieldCount = 9;
    private const int MemberFieldCount = 4;
    private const int TopicFieldCount = 4;
    private const int PartitionFieldCount = 7;

    public static ReadOnlyMemory<byte> Encode(GroupTable table)
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        var optional = !table.Transactions.IsEmpty ? 2 : table.RetiredGeneration != 0 ? 1 : 0;
        writer.WriteArrayHeader(FieldCount + optional);
        writer.Write(table.NotedAssignment.Value);
        writer.WriteArrayHeader(table.Groups.Count);
        foreach (var group in table.Groups.Values.OrderBy(static group => group.Name, StringComparer.Ordinal))
        {
            Write(ref writer, group);
        }

        if (optional > 0)
        {
            writer.Write(table.RetiredGeneration);
        }

        if (optional > 1)
        {
            table.Transactions.Write(ref writer);
        }

        writer.Flush();
        return output.Seal(StateEnvelope.Groups, Version);
    }

    /// <exception cref="InvalidDataException">The bytes are no state of a coordinator, or are damaged.</exception>
    public static GroupTable Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Groups, Version));
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "the state of a coordinator");
        var table = new GroupTable { NotedAssignment = new LogIndex(reader.ReadUInt64()) };
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var group = ReadGroup(ref reader);
            if (reader.Ok && table.Groups.ContainsKey(group.Name))
            {
                reader.Fail("each group once", $"'{group.Name}' twice");
            }

            if (reader.Ok)
            {
                table.Restore(group);
            }
        }

        table.RetiredGeneration = count > FieldCount ? reader.ReadInt32() : 0;
        if (count > FieldCount + 1)
        {
            table.Transactions.Read(ref reader);
        }

        StateFields.SkipRest(ref reader, count, FieldCount + 2);
        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the state", $"{reader.Remaining} more bytes");
        }

        return reader.Ok
            ? table
            : throw new InvalidDataException($"The captured state of a coordinator cannot be read. {reader.Error}");
    }

    private static void Write(ref WireWriter writer, ConsumerGroup group)
    {
        var optional = group.IsPauseCopied ? 4 : group.IsPaused ? 3 : group.IsShare ? 2 : group.Classic is null ? 0 : 1;
        writer.WriteArrayHeader(GroupFieldCount + optional);
        writer.Write(group.Name);
        writer.Write(group.Epoch);
        writer.Write(group.ChangedAt);
        writer.Write(group.PlannedAt);
        writer.Write(group.MetadataAt);
        writer.Write(group.UsedAt);
        writer.WriteArrayHeader(group.Departed.Count);
        foreach (var id in group.Departed)
        {
            writer.Write(id);
        }

        var places = new Dictionary<Member, int>();
        writer.WriteArrayHeader(group.Members.Count);
        foreach (var member in group.Members.Values.OrderBy(static member => member.Info.Id, StringComparer.Ordinal))
        {
            places.Add(member, places.Count + 1);
            writer.WriteArrayHeader(MemberFieldCount + (member.JoinedAt > 0 ? 1 : 0));
            writer.Write(member.Number);
            writer.Write(member.Epoch);
            writer.Write(member.SubscribedAt);
            MemberInfo.Write(ref writer, member.Info);
            if (member.JoinedAt > 0)
            {
                writer.Write(member.JoinedAt);
            }
        }

        writer.WriteArrayHeader(group.Topics.Count);
        foreach (var topic in group.Topics.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            Write(ref writer, topic, places);
        }

        WriteOptional(ref writer, group, optional);
    }

    private static void WriteOptional(ref WireWriter writer, ConsumerGroup group, int count)
    {
        if (group.Classic is { } classic)
        {
            ClassicGroupCodec.Write(ref writer, classic);
        }
        else if (count > 0)
        {
            writer.WriteNil();
        }

        if (count > 1)
        {
            writer.Write(group.IsShare);
        }

        if (count > 2)
        {
            writer.Write(group.IsPaused);
        }

        if (count > 3)
        {
            writer.Write(group.IsPauseCopied);
        }
    }

    private static void Write(ref WireWriter writer, GroupTopic topic, Dictionary<Member, int> places)
    {
        writer.WriteArrayHeader(TopicFieldCount + (topic.FirstAdded is null ? 0 : 1));
        writer.Write(topic.Name);
        writer.Write(topic.CreatedAt);
        writer.Write(topic.PlannedCount);
        writer.WriteArrayHeader(topic.Partitions.Count);
        foreach (var partition in topic.Partitions)
        {
            if (partition.IsBlank)
            {
                writer.WriteNil();
                continue;
            }

            var optional = partition.IsCopied ? 2 : partition.LeaderEpoch < 0 ? 0 : 1;
            writer.WriteArrayHeader(PartitionFieldCount + optional);
            writer.Write(partition.Owner is { } owner ? places[owner] : 0);
            writer.Write(partition.Target is { } target ? places[target] : 0);
            writer.Write(partition.GrantedAt);
            writer.Write(partition.RevokedAt);
            writer.Write(partition.Offset);
            writer.Write(partition.Note);
            writer.Write(partition.CommittedAt);
            if (optional > 0)
            {
                writer.Write(partition.LeaderEpoch);
            }

            if (optional > 1)
            {
                writer.Write(partition.IsCopied);
            }
        }

        if (topic.FirstAdded is { } firstAdded)
        {
            writer.Write(firstAdded);
        }
    }
}
