using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One replica on the broker that answers a cluster status.</summary>
/// <remarks>
/// <code>
/// groupId       u64  the Raft group; 0 = metadata
/// topic         str  empty for the metadata group
/// partition     int
/// role          int  see ReplicaRole
/// term          u64
/// leaderId      int  0 = none known
/// commitIndex   u64  of Raft's log
/// appliedIndex  u64
/// lastIndex     u64
/// firstOffset   i64  the first offset that can be read
/// nextOffset    i64  one past the last applied record
/// checksum      u32  CRC32C chained over the applied batches: equal replicas have equal ones at equal offsets
/// sizeBytes     i64  on disk
/// leaderMs      i64  appended; for how long it has known this leader, or none, in milliseconds; at most since its start
/// followers     array of StatusFollower  appended; of a leader: the other members
/// </code>
/// </remarks>
internal sealed record StatusReplica(
    ulong GroupId,
    string Topic,
    int Partition,
    ReplicaRole Role,
    ulong Term,
    int LeaderId,
    ulong CommitIndex,
    ulong AppliedIndex,
    ulong LastIndex,
    long FirstOffset,
    long NextOffset,
    uint Checksum,
    long SizeBytes)
    : IWireFields<StatusReplica>
{
    /// <inheritdoc/>
    public static int FieldCount => 13;

    /// <summary>For how long it has known this leader, or none, in milliseconds; -1 where the broker is too old to tell.</summary>
    public long LeaderMs { get; init; } = -1;

    /// <summary>The other members, where this replica leads.</summary>
    public IReadOnlyList<StatusFollower> Followers { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => LeaderMs >= 0 ? 2 : 0;

    /// <inheritdoc/>
    public static StatusReplica Read(ref WireReader reader) => new(
        reader.ReadUInt64(),
        reader.ReadString(),
        reader.ReadInt32(),
        WireEnum.ReadReplicaRole(ref reader),
        reader.ReadUInt64(),
        reader.ReadInt32(),
        reader.ReadUInt64(),
        reader.ReadUInt64(),
        reader.ReadUInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadUInt32(),
        reader.ReadInt64());

    /// <inheritdoc/>
    public static StatusReplica ReadAppended(StatusReplica fields, ref WireReader reader, ref int left)
    {
        if (left < 2)
        {
            return fields;
        }

        left -= 2;
        return fields with { LeaderMs = reader.ReadInt64(), Followers = WireList.Read<StatusFollower>(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(GroupId);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((byte)Role);
        writer.Write(Term);
        writer.Write(LeaderId);
        writer.Write(CommitIndex);
        writer.Write(AppliedIndex);
        writer.Write(LastIndex);
        writer.Write(FirstOffset);
        writer.Write(NextOffset);
        writer.Write(Checksum);
        writer.Write(SizeBytes);
        if (AppendedFieldCount > 0)
        {
            writer.Write(LeaderMs);
            WireList.Write(ref writer, frame, Followers);
        }
    }
}
