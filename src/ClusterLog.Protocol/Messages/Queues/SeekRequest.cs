using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Has a subscription go on elsewhere in one partition: every record from an offset on is work again. Answered once that is committed.
/// </summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// partition     int
/// timeoutMs     int   how long to wait for the commit
/// offset        i64   one that the partition does not hold stands for the nearest that it does
/// skipsEarlier  bool  whether records before it that are not done are done then; else they stay as they are
/// topicId       bin   appended
/// </code>
/// </remarks>
internal sealed record SeekRequest(
    string Subscription, string Topic, int Partition, int TimeoutMs, long Offset, bool SkipsEarlier)
    : IRequest<SeekRequest, SeekResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Seek;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static SeekRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadBoolean());

    /// <inheritdoc/>
    public static SeekRequest ReadAppended(SeekRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(TimeoutMs);
        writer.Write(Offset);
        writer.Write(SkipsEarlier);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
