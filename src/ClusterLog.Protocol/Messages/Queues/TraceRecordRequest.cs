using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks what became of one record as work of a subscription, as the partition's log tells it: a part of the log at a time.</summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// partition     int
/// offset        i64  the record
/// from          u64  the entry to go on with, as the last answer said; 0 = the record's own
/// </code>
/// </remarks>
internal sealed record TraceRecordRequest(
    string Subscription, string Topic, int Partition, long Offset, ulong From)
    : IRequest<TraceRecordRequest, TraceRecordResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.TraceRecord;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static TraceRecordRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadUInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Offset);
        writer.Write(From);
    }
}
