using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds, renews or removes an attachment, and resets the queue's idle time.</summary>
/// <remarks>
/// <code>
/// queue               str
/// queueId             i64    0 for any queue of that name
/// attachmentId        i64    random and positive; 0 only resets the idle time
/// role                u8     0 removes the attachment
/// heartbeatTimeoutMs  int
/// timeoutMs           int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AttachQueueRequest(
    string Queue,
    long QueueId,
    long AttachmentId,
    AttachmentRole Role,
    int HeartbeatTimeoutMs,
    int TimeoutMs)
    : IRequest<AttachQueueRequest, AttachQueueResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AttachQueue;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <inheritdoc/>
    public static AttachQueueRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        (AttachmentRole)reader.ReadByte(),
        reader.ReadInt32(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Queue);
        writer.Write(QueueId);
        writer.Write(AttachmentId);
        writer.Write((byte)Role);
        writer.Write(HeartbeatTimeoutMs);
        writer.Write(TimeoutMs);
    }
}
