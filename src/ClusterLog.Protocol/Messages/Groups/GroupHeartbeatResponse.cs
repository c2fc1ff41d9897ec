using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What the member is to consume: it lets go of everything else.</summary>
/// <remarks>
/// <code>
/// memberEpoch  i64                         grows with each change of the assignment
/// assignment   array of AssignedPartition  all of it
/// </code>
/// </remarks>
internal sealed record GroupHeartbeatResponse(long MemberEpoch, IReadOnlyList<AssignedPartition> Assignment)
    : IWireFields<GroupHeartbeatResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static GroupHeartbeatResponse Read(ref WireReader reader) =>
        new(reader.ReadInt64(), WireList.Read<AssignedPartition>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(MemberEpoch);
        WireList.Write(ref writer, frame, Assignment);
    }
}
