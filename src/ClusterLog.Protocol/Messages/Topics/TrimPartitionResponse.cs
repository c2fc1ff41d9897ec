using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The trim is committed.</summary>
/// <remarks>
/// <code>
/// logStart  i64  the first offset that can be read now
/// </code>
/// </remarks>
internal sealed record TrimPartitionResponse(
    long LogStart)
    : IWireFields<TrimPartitionResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static TrimPartitionResponse Read(ref WireReader reader) => new(
        reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(LogStart);
    }
}
