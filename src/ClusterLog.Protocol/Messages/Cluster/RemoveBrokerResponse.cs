using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The broker is out of the cluster.</summary>
/// <remarks>
/// <code>
/// no fields
/// </code>
/// </remarks>
internal sealed record RemoveBrokerResponse() : IWireFields<RemoveBrokerResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static RemoveBrokerResponse Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
