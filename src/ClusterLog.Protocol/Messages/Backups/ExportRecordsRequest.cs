using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A fetch that also returns records of open transactions, and deleted records that a backup holds.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// topicId    bin
/// offset     i64
/// maxBytes   int
/// </code>
/// </remarks>
internal sealed record ExportRecordsRequest(string Topic, int Partition, Guid TopicId, long Offset, int MaxBytes)
    : IRequest<ExportRecordsRequest, FetchResponse>
{
    public static ApiKey Api => ApiKey.ExportRecords;

    public static short Version => 1;

    public static int FieldCount => 5;

    public static ExportRecordsRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), WireId.Read(ref reader), reader.ReadInt64(), reader.ReadInt32());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        WireId.Write(ref writer, TopicId);
        writer.Write(Offset);
        writer.Write(MaxBytes);
    }
}
