using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The offsets are committed.</summary>
internal sealed record ImportOffsetsResponse()
    : IWireFields<ImportOffsetsResponse>
{
    public static int FieldCount => 0;

    public static ImportOffsetsResponse Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
