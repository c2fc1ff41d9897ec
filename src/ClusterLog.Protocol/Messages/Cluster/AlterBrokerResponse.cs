using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The broker's state is set.</summary>
/// <remarks>
/// <code>
/// no fields
/// </code>
/// </remarks>
internal sealed record AlterBrokerResponse() : IWireFields<AlterBrokerResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static AlterBrokerResponse Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
