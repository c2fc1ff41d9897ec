using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a fetch request.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// offset     i64  the first offset wanted; the high watermark is allowed and waits for more
/// maxBytes   int  of batches; the first batch is returned whole even if it is longer
/// topicId    bin  appended
/// </code>
/// </remarks>
internal readonly record struct FetchPartition(
    string Topic, int Partition, long Offset, int MaxBytes)
    : IWireFields<FetchPartition>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static FetchPartition Read(ref WireReader reader) =>
        new(reader.ReadName(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt32());

    /// <inheritdoc/>
    public static FetchPartition ReadAppended(FetchPartition fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Offset);
        writer.Write(MaxBytes);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
