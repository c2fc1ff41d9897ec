using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>How far a group has come in one partition.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// epoch      i64  of the member's grant; 0 from outside
/// offset     i64  the first one that is not processed
/// metadata   str  the client's own note; may be empty
/// topicId    bin  appended
/// </code>
/// </remarks>
internal sealed record OffsetToCommit(string Topic, int Partition, long Epoch, long Offset, string Metadata)
    : IWireFields<OffsetToCommit>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static OffsetToCommit Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadString());

    /// <inheritdoc/>
    public static OffsetToCommit ReadAppended(OffsetToCommit fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Epoch);
        writer.Write(Offset);
        writer.Write(Metadata);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
