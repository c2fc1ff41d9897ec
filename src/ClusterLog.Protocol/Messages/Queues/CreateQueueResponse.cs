using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The queue exists, and its partitions have leaders.</summary>
/// <remarks>
/// <code>
/// queueId  i64
/// </code>
/// </remarks>
internal sealed record CreateQueueResponse(long QueueId)
    : IWireFields<CreateQueueResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static CreateQueueResponse Read(ref WireReader reader) => new(reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(QueueId);
    }
}
