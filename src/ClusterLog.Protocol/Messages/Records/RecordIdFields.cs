using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The partition that a request about record ids is for.</summary>
/// <param name="TopicId">The id that the topic must have; all zeros matches any topic.</param>
[WireRecord]
internal readonly partial record struct LogAddress(
    [WireField(Interned = true)] string Topic, int Partition, Guid TopicId);

/// <summary>A record id.</summary>
/// <param name="Time">Unix ms.</param>
[WireRecord]
internal readonly partial record struct WireRecordId([WireField(Min = 0)] long Time, [WireField(Min = 0)] long Offset)
{
    public static WireRecordId Of(RecordId id) => new(id.Time, id.Offset);

    public RecordId ToId() => new(Time, Offset);
}

/// <summary>The selected records of one stored batch.</summary>
/// <param name="Time">The time of their ids.</param>
/// <param name="Batch">An uncompressed compacted batch with only those records.</param>
[WireRecord]
internal readonly partial record struct IdentifiedBatch(long Time, ReadOnlyMemory<byte> Batch);
