using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a list offsets request.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// timestamp  i64  Unix ms: the first record at or after it; -1 = the high watermark, -2 = the first offset
/// topicId    bin  appended
/// countFrom  i64  appended; also count the records from this offset on, or from the one found by time if that is later
/// </code>
/// </remarks>
internal sealed record ListOffsetsPartition(
    string Topic, int Partition, long Timestamp)
    : IWireFields<ListOffsetsPartition>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <summary>Asks for <see cref="ListedOffset.Records"/>, from this offset on.</summary>
    public long? CountFrom { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => CountFrom is not null ? 2 : TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static ListOffsetsPartition Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt64());

    /// <inheritdoc/>
    public static ListOffsetsPartition ReadAppended(ListOffsetsPartition fields, ref WireReader reader, ref int left)
    {
        fields = fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { CountFrom = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Timestamp);
        if (AppendedFieldCount > 0)
        {
            WireId.Write(ref writer, TopicId);
        }

        if (CountFrom is { } from)
        {
            writer.Write(from);
        }
    }
}
