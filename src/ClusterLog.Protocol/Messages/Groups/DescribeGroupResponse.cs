using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A group as it is.</summary>
/// <remarks>
/// <code>
/// state    int                   see <see cref="GroupState"/>
/// epoch    i64                   grows with each change of the group
/// members  array of GroupMember  by id
/// offsets  array of GroupOffset  by topic and partition
/// </code>
/// </remarks>
internal sealed record DescribeGroupResponse(
    GroupState State, long Epoch, IReadOnlyList<GroupMember> Members, IReadOnlyList<GroupOffset> Offsets)
    : IWireFields<DescribeGroupResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <inheritdoc/>
    public static DescribeGroupResponse Read(ref WireReader reader) =>
        new(
            (GroupState)reader.ReadByte(), reader.ReadInt64(), WireList.Read<GroupMember>(ref reader),
            WireList.Read<GroupOffset>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write((byte)State);
        writer.Write(Epoch);
        WireList.Write(ref writer, frame, Members);
        WireList.Write(ref writer, frame, Offsets);
    }
}
