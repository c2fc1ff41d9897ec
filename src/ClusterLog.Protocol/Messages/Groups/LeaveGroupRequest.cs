using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Takes a member out of its group, so that others get its partitions at once.</summary>
/// <remarks>
/// <code>
/// group      str
/// memberId   str
/// timeoutMs  int  how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record LeaveGroupRequest(string Group, string MemberId, int TimeoutMs)
    : IRequest<LeaveGroupRequest, LeaveGroupResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.LeaveGroup;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static LeaveGroupRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(MemberId);
        writer.Write(TimeoutMs);
    }
}
