using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Runs one step of a backup on the leader of a partition or coordinator.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// topicId    bin
/// step       int  see ExportStep
/// holdId     i64  identifies the backup
/// </code>
/// </remarks>
internal sealed record ExportPartitionRequest(string Topic, int Partition, Guid TopicId, ExportStep Step, long HoldId)
    : IRequest<ExportPartitionRequest, ExportPartitionResponse>
{
    public static ApiKey Api => ApiKey.ExportPartition;

    public static short Version => 1;

    public static int FieldCount => 5;

    public static ExportPartitionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), WireId.Read(ref reader), (ExportStep)reader.ReadInt32(), reader.ReadInt64());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        WireId.Write(ref writer, TopicId);
        writer.Write((int)Step);
        writer.Write(HoldId);
    }
}
