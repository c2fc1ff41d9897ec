using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Whether an offset was kept.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// error      int    see <see cref="ErrorCode"/>
/// </code>
/// </remarks>
internal sealed record OffsetOutcome(string Topic, int Partition, ErrorCode Error)
    : IWireFields<OffsetOutcome>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static OffsetOutcome Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), (ErrorCode)reader.ReadInt16());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((short)Error);
    }
}
