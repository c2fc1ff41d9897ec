using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A consumer group's committed offset.</summary>
/// <remarks>
/// <code>
/// group           str
/// topic           str
/// topicCreatedAt  i64  as in ExportedTopic
/// partition       int
/// offset          i64
/// metadata        str
/// </code>
/// </remarks>
internal sealed record ExportedOffset(
    string Group, string Topic, long TopicCreatedAt, int Partition, long Offset, string Metadata)
    : IWireFields<ExportedOffset>
{
    public static int FieldCount => 6;

    public static ExportedOffset Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadString());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(Topic);
        writer.Write(TopicCreatedAt);
        writer.Write(Partition);
        writer.Write(Offset);
        writer.Write(Metadata);
    }
}
