using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The imported batches are committed.</summary>
/// <remarks>
/// <code>
/// nextOffset  i64
/// </code>
/// </remarks>
internal sealed record ImportPartitionResponse(long NextOffset)
    : IWireFields<ImportPartitionResponse>
{
    public static int FieldCount => 1;

    public static ImportPartitionResponse Read(ref WireReader reader) => new(reader.ReadInt64());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(NextOffset);
    }
}
