using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a partition's records before an offset. Sent to the leader, answered after the commit, and safe to repeat.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// timeoutMs  int  how long to wait for the commit
/// offset     i64  the first offset to keep: 0 to the high watermark
/// topicId    bin  appended
/// </code>
/// </remarks>
internal sealed record TrimPartitionRequest(string Topic, int Partition, int TimeoutMs, long Offset)
    : IRequest<TrimPartitionRequest, TrimPartitionResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.TrimPartition;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static TrimPartitionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64());

    /// <inheritdoc/>
    public static TrimPartitionRequest ReadAppended(TrimPartitionRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(TimeoutMs);
        writer.Write(Offset);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
