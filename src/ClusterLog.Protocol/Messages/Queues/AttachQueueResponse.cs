using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The attachment is as requested.</summary>
/// <remarks>
/// <code>
/// queueId  i64
/// </code>
/// </remarks>
internal sealed record AttachQueueResponse(long QueueId)
    : IWireFields<AttachQueueResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static AttachQueueResponse Read(ref WireReader reader) => new(reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(QueueId);
    }
}
