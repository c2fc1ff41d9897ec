using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic in a backup or a restore.</summary>
/// <remarks>
/// <code>
/// name        str
/// id          bin
/// createdAt   i64  the metadata entry that created it
/// partitions  int
/// depth       int  0, or 1 more than the topics whose dead letters it takes
/// </code>
/// </remarks>
internal sealed record ExportedTopic(string Name, Guid Id, long CreatedAt, int Partitions, int Depth)
    : IWireFields<ExportedTopic>
{
    public static int FieldCount => 5;

    public static ExportedTopic Read(ref WireReader reader) =>
        new(reader.ReadString(), WireId.Read(ref reader), reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt32());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        WireId.Write(ref writer, Id);
        writer.Write(CreatedAt);
        writer.Write(Partitions);
        writer.Write(Depth);
    }
}
