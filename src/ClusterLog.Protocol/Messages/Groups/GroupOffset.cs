using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>How far a group has come in one partition.</summary>
/// <remarks>
/// <code>
/// topic          str
/// partition      int
/// offset         i64  the first one that is not processed
/// metadata       str  the client's own note
/// committedAtMs  i64  Unix ms, by the coordinator's clock
/// topicId        bin  appended
/// </code>
/// </remarks>
internal sealed record GroupOffset(string Topic, int Partition, long Offset, string Metadata, long CommittedAtMs)
    : IWireFields<GroupOffset>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>The id of the topic; empty unless the client asked for ids in its handshake.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static GroupOffset Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadString(), reader.ReadInt64());

    /// <inheritdoc/>
    public static GroupOffset ReadAppended(GroupOffset fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Offset);
        writer.Write(Metadata);
        writer.Write(CommittedAtMs);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
