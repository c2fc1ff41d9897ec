using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A partition that a member of a group may consume.</summary>
/// <remarks>
/// <code>
/// topic            str
/// partition        int
/// epoch            i64  of this grant; higher than that of any before it of the same partition
/// committedOffset  i64  where to begin; -1 = nothing was ever committed; -2 = the same, and begin at the earliest record
/// topicId          bin  appended
/// </code>
/// </remarks>
internal sealed record AssignedPartition(string Topic, int Partition, long Epoch, long CommittedOffset)
    : IWireFields<AssignedPartition>
{
    /// <summary>The offset of a partition that is newer than the group's subscription. Only for clients that asked for ids.</summary>
    public const long FromStart = -2;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The id of the topic; empty unless the client asked for ids in its handshake.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static AssignedPartition Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64());

    /// <inheritdoc/>
    public static AssignedPartition ReadAppended(AssignedPartition fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Epoch);
        writer.Write(CommittedOffset);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
