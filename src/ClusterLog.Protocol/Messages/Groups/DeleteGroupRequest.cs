using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a group without members, and its offsets.</summary>
/// <remarks>
/// <code>
/// group      str
/// timeoutMs  int  how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record DeleteGroupRequest(string Group, int TimeoutMs)
    : IRequest<DeleteGroupRequest, DeleteGroupResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DeleteGroup;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static DeleteGroupRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(TimeoutMs);
    }
}
