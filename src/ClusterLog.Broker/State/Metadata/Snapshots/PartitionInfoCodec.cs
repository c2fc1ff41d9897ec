using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A partition within captured metadata. Fields are appended at the end; a reader skips those that it does not know.
/// <code>
/// [group, createdAt, [founder ...], [replica ...], assignedAt?, [leaving ...]?, [brokerId ...]?, movingSince?,
///  durabilityAt?, isDurabilityPending?, isPinned?, ownReplicaCount?]
/// assignedAt and the next three or none of them, and durabilityAt and the next, behind these; the brokers are those that it
/// moves from
/// </code>
/// </summary>
internal static class PartitionInfoCodec
{
    private const int FieldCount = 4;
    private const int FieldCountWithMove = 8;
    private const int FieldCountWithDurability = 10;
    private const int FieldCountWithPin = 12;

    public static void Write(ref WireWriter writer, PartitionInfo partition)
    {
        var hasPin = partition.IsPinned || partition.OwnReplicaCount > 0;
        var hasDurability = hasPin || partition.DurabilityAt != LogIndex.Zero;
        var hasMoved = hasDurability || partition.IsMoving || partition.AssignedAt != partition.LastPlacedAt;
        writer.WriteArrayHeader(hasPin ? FieldCountWithPin
            : hasDurability ? FieldCountWithDurability
            : hasMoved ? FieldCountWithMove
            : FieldCount);
        writer.Write(partition.Group.Value);
        writer.Write(partition.CreatedAt.Value);
        WriteReplicas(ref writer, partition.Founders);
        WriteReplicas(ref writer, partition.Replicas);
        if (hasMoved)
        {
            writer.Write(partition.AssignedAt.Value);
            WriteReplicas(ref writer, partition.Leaving);
            writer.WriteArrayHeader(partition.MovesFrom.Length);
            foreach (var broker in partition.MovesFrom)
            {
                writer.Write(broker);
            }

            writer.Write(partition.MovingSince);
        }

        if (hasDurability)
        {
            writer.Write(partition.DurabilityAt.Value);
            writer.Write(partition.IsDurabilityPending);
        }

        if (hasPin)
        {
            writer.Write(partition.IsPinned);
            writer.Write(partition.OwnReplicaCount);
        }
    }

    public static PartitionInfo Read(ref WireReader reader, string topic, int number)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "a partition");
        var (group, createdAt) = (new GroupId(reader.ReadUInt64()), new LogIndex(reader.ReadUInt64()));
        var (founders, replicas) = (ReadReplicas(ref reader), ReadReplicas(ref reader));
        var partition = new PartitionInfo(topic, number, group, createdAt, founders, replicas);
        if (count < FieldCountWithMove)
        {
            StateFields.SkipRest(ref reader, count, FieldCount);
            return partition with { AssignedAt = partition.LastPlacedAt };
        }

        partition = partition with
        {
            AssignedAt = new LogIndex(reader.ReadUInt64()),
            Leaving = ReadReplicas(ref reader),
            MovesFrom = ReadBrokerIds(ref reader),
            MovingSince = reader.ReadInt64(),
        };
        if (count < FieldCountWithDurability)
        {
            StateFields.SkipRest(ref reader, count, FieldCountWithMove);
            return partition;
        }

        partition = partition with
        {
            DurabilityAt = new LogIndex(reader.ReadUInt64()), IsDurabilityPending = reader.ReadBoolean(),
        };
        if (count < FieldCountWithPin)
        {
            StateFields.SkipRest(ref reader, count, FieldCountWithDurability);
            return partition;
        }

        partition = partition with { IsPinned = reader.ReadBoolean(), OwnReplicaCount = reader.ReadInt32() };
        StateFields.SkipRest(ref reader, count, FieldCountWithPin);
        return partition;
    }

    private static void WriteReplicas(ref WireWriter writer, ImmutableArray<ReplicaId> replicas)
    {
        writer.WriteArrayHeader(replicas.Length);
        foreach (var replica in replicas)
        {
            WireReplicaId.Write(ref writer, replica);
        }
    }

    private static ImmutableArray<int> ReadBrokerIds(ref WireReader reader)
    {
        var brokers = ImmutableArray.CreateBuilder<int>(reader.ReadArrayHeader());
        while (brokers.Count < brokers.Capacity && reader.Ok)
        {
            brokers.Add(reader.ReadInt32());
        }

        return brokers.ToImmutable();
    }

    private static ImmutableArray<ReplicaId> ReadReplicas(ref WireReader reader)
    {
        var replicas = ImmutableArray.CreateBuilder<ReplicaId>(reader.ReadArrayHeader());
        while (replicas.Count < replicas.Capacity && reader.Ok)
        {
            replicas.Add(WireReplicaId.Read(ref reader));
        }

        return replicas.ToImmutable();
    }
}
