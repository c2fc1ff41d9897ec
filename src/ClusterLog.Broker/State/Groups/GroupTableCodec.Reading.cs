using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

internal static partial class GroupTableCodec
{
    private static ConsumerGroup ReadGroup(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, GroupFieldCount, "a group");
        var group = new ConsumerGroup(reader.ReadString())
        {
            Epoch = reader.ReadInt64(),
            ChangedAt = reader.ReadInt64(),
            PlannedAt = reader.ReadInt64(),
            MetadataAt = reader.ReadInt64(),
            UsedAt = reader.ReadInt64(),
        };
        foreach (var id in WireList.Read(ref reader, static (ref departed) => departed.ReadString()))
        {
            group.Remember(id);
        }

        var places = new List<Member>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var member = ReadMember(ref reader);
            if (reader.Ok && group.Members.ContainsKey(member.Info.Id))
            {
                reader.Fail("each member once", $"'{member.Info.Id}' twice in group '{group.Name}'");
            }

            if (reader.Ok)
            {
                places.Add(group.Add(member));
            }
        }

        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            ReadTopic(ref reader, group, places);
        }

        var isClassic = count > GroupFieldCount && !reader.TryReadNil();
        group.Classic = isClassic ? ClassicGroupCodec.Read(ref reader, group) : null;
        group.IsShare = count > GroupFieldCount + 1 && reader.ReadBoolean();
        group.IsPaused = count > GroupFieldCount + 2 && reader.ReadBoolean();
        group.IsPauseCopied = count > GroupFieldCount + 3 && reader.ReadBoolean();
        StateFields.SkipRest(ref reader, count, GroupFieldCount + 4);
        return group;
    }

    private static Member ReadMember(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, MemberFieldCount, "a member");
        var (number, epoch, subscribedAt) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
        var member = new Member(number, MemberInfo.Read(ref reader), epoch) { SubscribedAt = subscribedAt };
        member.JoinedAt = count > MemberFieldCount ? reader.ReadInt64() : 0;
        StateFields.SkipRest(ref reader, count, MemberFieldCount + 1);
        return member;
    }

    private static void ReadTopic(ref WireReader reader, ConsumerGroup group, List<Member> places)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, TopicFieldCount, "a topic");
        var (name, createdAt, plannedCount) = (reader.ReadString(), reader.ReadInt64(), reader.ReadInt32());
        if (reader.Ok && group.Topics.ContainsKey(name))
        {
            reader.Fail("each topic once", $"'{name}' twice in group '{group.Name}'");
        }

        // A header that announces more elements than bytes are left has failed the reader: the count is safe to size by.
        var partitions = reader.ReadArrayHeader();
        if (!reader.Ok)
        {
            return;
        }

        var topic = group.AddTopic(name, createdAt);
        topic.PlannedCount = plannedCount;
        group.Grow(topic, partitions);
        for (var i = 0; i < partitions && reader.Ok; i++)
        {
            if (!reader.TryReadNil())
            {
                ReadPartition(ref reader, group, topic.Partitions[i], places);
            }
        }

        topic.FirstAdded = count > TopicFieldCount ? reader.ReadInt32() : null;
        StateFields.SkipRest(ref reader, count, TopicFieldCount + 1);
    }

    private static void ReadPartition(
        ref WireReader reader, ConsumerGroup group, GroupPartition partition, List<Member> places)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, PartitionFieldCount, "a partition");
        var (owner, target) = (ReadPlace(ref reader, places), ReadPlace(ref reader, places));
        var (grantedAt, revokedAt) = (reader.ReadInt64(), reader.ReadInt64());
        var (offset, note, committedAt) = (reader.ReadInt64(), reader.ReadString(), reader.ReadInt64());
        var leaderEpoch = count > PartitionFieldCount ? reader.ReadInt32() : GroupPartition.NoLeaderEpoch;
        var isCopied = count > PartitionFieldCount + 1 && reader.ReadBoolean();
        StateFields.SkipRest(ref reader, count, PartitionFieldCount + 2);
        if (reader.Ok && (offset < GroupPartition.NoOffset || (owner is null) != (grantedAt == 0)))
        {
            reader.Fail("an offset of at least -1, and a grant where there is an owner", $"offset {offset}, grant {grantedAt}");
        }

        if (reader.Ok)
        {
            partition.Restore(owner, target, grantedAt, revokedAt);
            if (offset != GroupPartition.NoOffset)
            {
                group.Commit(partition, offset, note, committedAt, leaderEpoch);
                partition.IsCopied = isCopied;
            }
        }
    }

    private static Member? ReadPlace(ref WireReader reader, List<Member> places)
    {
        var place = reader.ReadInt32();
        if (reader.Ok && (place < 0 || place > places.Count))
        {
            reader.Fail($"one of {places.Count} members, or 0", $"{place}");
        }

        return reader.Ok && place > 0 ? places[place - 1] : null;
    }
}
