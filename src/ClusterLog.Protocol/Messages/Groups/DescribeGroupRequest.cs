using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks for a group's members and offsets, with everything that was committed before the request.</summary>
/// <remarks>
/// <code>
/// group      str
/// timeoutMs  int  how long to wait for a majority
/// </code>
/// </remarks>
internal sealed record DescribeGroupRequest(string Group, int TimeoutMs)
    : IRequest<DescribeGroupRequest, DescribeGroupResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DescribeGroup;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static DescribeGroupRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(TimeoutMs);
    }
}
