using System.Buffers;
using System.Collections.Immutable;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// The Kafka parts of commands and checkpoints. Fields are only appended; a reader skips those that it does not know.
/// <code>
/// kafka        [1, rebalanceMs, protocolType, [[name, metadata] ...]] or [2, rebalanceMs, [topic ...], regex, isAway]
/// classic      [phase, phaseAt, generation, protocolType, protocol, leader, [joined ...], [[number, assignment] ...]]
/// assignment   [bytes, topics]
/// topics       [[topic, [partition ...]] ...]
/// </code>
/// </summary>
internal static class KafkaFields
{
    public const int Pair = 2;

    private const int ClassicKind = 1;
    private const int ConsumerKind = 2;
    private const int ClassicFieldCount = 4;
    private const int ConsumerFieldCount = 5;
    private const int GroupFieldCount = 8;

    public static void Write(ref WireWriter writer, KafkaMember member)
    {
        writer.WriteArrayHeader(member is ClassicMember ? ClassicFieldCount : ConsumerFieldCount);
        writer.Write(member is ClassicMember ? ClassicKind : ConsumerKind);
        writer.Write(member.RebalanceMs);
        if (member is ClassicMember classic)
        {
            writer.Write(classic.ProtocolType);
            writer.WriteArrayHeader(classic.Protocols.Length);
            foreach (var (name, metadata) in classic.Protocols)
            {
                writer.WriteArrayHeader(Pair);
                writer.Write(name);
                writer.WriteBinary(metadata);
            }
        }
        else if (member is ConsumerMember consumer)
        {
            GroupFields.WriteTexts(ref writer, consumer.Named.Topics);
            writer.Write(consumer.Regex);
            writer.Write(consumer.IsAway);
        }
    }

    public static KafkaMember ReadMember(ref WireReader reader)
    {
        var (count, kind, rebalanceMs) = (reader.ReadArrayHeader(), reader.ReadInt32(), reader.ReadInt32());
        if (reader.Ok && kind is not (ClassicKind or ConsumerKind))
        {
            reader.Fail("a known group protocol", $"{kind}");
        }

        var known = kind == ClassicKind ? ClassicFieldCount : ConsumerFieldCount;
        StateFields.Require(ref reader, count, known, "a Kafka member");
        KafkaMember member = kind == ClassicKind
            ? new ClassicMember(rebalanceMs, reader.ReadString(), ReadPairs(
                ref reader, static (ref pair) => new ClassicProtocol(pair.ReadString(), pair.ReadBinary().ToArray())))
            : new ConsumerMember(rebalanceMs, Subscription.Of(GroupFields.ReadTexts(ref reader), string.Empty), reader.ReadString(), reader.ReadBoolean());
        StateFields.SkipRest(ref reader, count, known);
        return member;
    }

    public static void Write(ref WireWriter writer, ClassicGroup group)
    {
        writer.WriteArrayHeader(GroupFieldCount);
        writer.Write((int)group.Phase);
        writer.Write(group.PhaseAt);
        writer.Write(group.Generation);
        writer.Write(group.ProtocolType);
        writer.Write(group.Protocol);
        writer.Write(group.Leader);
        writer.WriteArrayHeader(group.Joined.Count);
        foreach (var number in group.Joined)
        {
            writer.Write(number);
        }

        writer.WriteArrayHeader(group.Assignments.Count);
        foreach (var (number, assignment) in group.Assignments)
        {
            writer.WriteArrayHeader(Pair);
            writer.Write(number);
            Write(ref writer, assignment);
        }
    }

    public static ClassicGroup ReadGroup(ref WireReader reader, ConsumerGroup owner)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, GroupFieldCount, "a classic group");
        var group = new ClassicGroup(owner)
        {
            Phase = (ClassicPhase)reader.ReadInt32(),
            PhaseAt = reader.ReadInt64(),
            Generation = reader.ReadInt32(),
            ProtocolType = reader.ReadString(),
            Protocol = reader.ReadString(),
            Leader = reader.ReadInt64(),
        };
        group.Joined.UnionWith(GroupFields.ReadList(ref reader, static (ref element) => element.ReadInt64()));
        foreach (var (number, assignment) in ReadPairs(ref reader, static (ref pair) => (pair.ReadInt64(), ReadAssignment(ref pair))))
        {
            group.Assign(number, assignment);
        }

        StateFields.SkipRest(ref reader, count, GroupFieldCount);
        return group;
    }

    public static void Write(ref WireWriter writer, ClassicAssignment assignment)
    {
        writer.WriteArrayHeader(Pair);
        writer.WriteBinary(assignment.Bytes);
        Write(ref writer, assignment.Topics);
    }

    public static ClassicAssignment ReadAssignment(ref WireReader reader) =>
        ReadPair(ref reader, static (ref pair) => new ClassicAssignment(pair.ReadBinary().ToArray(), ReadTopics(ref pair)));

    public static void Write(ref WireWriter writer, ImmutableArray<TopicPartitions> topics)
    {
        writer.WriteArrayHeader(topics.Length);
        foreach (var (topic, partitions) in topics)
        {
            writer.WriteArrayHeader(Pair);
            writer.Write(topic);
            WireList.WriteInts(ref writer, partitions);
        }
    }

    public static ImmutableArray<TopicPartitions> ReadTopics(ref WireReader reader) => ReadPairs(ref reader, TopicPartitions.Read);

    public static ImmutableArray<T> ReadPairs<T>(ref WireReader reader, GroupFields.ReadElement<T> read) =>
        GroupFields.ReadList(ref reader, (ref element) => ReadPair(ref element, read));

    private static T ReadPair<T>(ref WireReader reader, GroupFields.ReadElement<T> read)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, Pair, "a pair");
        var value = read(ref reader);
        StateFields.SkipRest(ref reader, count, Pair);
        return value;
    }
}
