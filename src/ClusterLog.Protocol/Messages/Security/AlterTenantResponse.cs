using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The change is committed. It has no fields.</summary>
internal sealed record AlterTenantResponse
    : IWireFields<AlterTenantResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static AlterTenantResponse Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
