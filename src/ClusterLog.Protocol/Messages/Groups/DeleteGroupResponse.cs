using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The group is gone.</summary>
/// <remarks>
/// <code>
/// no fields
/// </code>
/// </remarks>
internal sealed record DeleteGroupResponse() : IWireFields<DeleteGroupResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static DeleteGroupResponse Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
