using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// A classic group's part of a checkpoint. Readers skip appended fields.
/// <code>
/// [phase, phaseAt, generation, protocolType, protocol, leader, [joined ...], [[number, assignment] ...]]
/// </code>
/// </summary>
internal static class ClassicGroupCodec
{
    private const int FieldCount = 8;
    private const int AssignmentFieldCount = 2;

    public static void Write(ref WireWriter writer, ClassicGroup group)
    {
        writer.WriteArrayHeader(FieldCount);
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
            writer.WriteArrayHeader(AssignmentFieldCount);
            writer.Write(number);
            ClassicAssignment.Write(ref writer, assignment);
        }
    }

    public static ClassicGroup Read(ref WireReader reader, ConsumerGroup owner)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "a classic group");
        var group = new ClassicGroup(owner)
        {
            Phase = (ClassicPhase)reader.ReadInt32(),
            PhaseAt = reader.ReadInt64(),
            Generation = reader.ReadInt32(),
            ProtocolType = reader.ReadString(),
            Protocol = reader.ReadString(),
            Leader = reader.ReadInt64(),
        };
        group.Joined.UnionWith(WireList.Read(ref reader, static (ref element) => element.ReadInt64()));
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var (number, assignment) = WireArray.Read(
                ref reader,
                AssignmentFieldCount,
                static (ref pair) => (pair.ReadInt64(), ClassicAssignment.Read(ref pair)));
            group.Assign(number, assignment);
        }

        StateFields.SkipRest(ref reader, count, FieldCount);
        return group;
    }
}
