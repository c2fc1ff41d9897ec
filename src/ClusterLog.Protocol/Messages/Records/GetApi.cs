using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads a key's latest record from a compacted topic, at the partition's leader.</summary>
/// <param name="Partition">As chosen by the producers' partitioner.</param>
/// <param name="TimeoutMs">0 or less: the broker's maximum.</param>
[WireRequest<GetResponse>(10, Quota = ApiQuota.Fetch)]
internal sealed partial record GetRequest(string Topic, int Partition, ReadOnlySequence<byte> Key, int TimeoutMs)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}

/// <summary>The key's latest record, if it has one.</summary>
/// <param name="Offset">-1: no record, or a tombstone.</param>
/// <param name="Batch">An uncompressed batch containing that offset, or empty.</param>
[WireRecord]
internal sealed partial record GetResponse(long Offset, [WireField(ZeroCopy = true)] ReadOnlySequence<byte> Batch)
{
    /// <summary>The offset that means that there is no record.</summary>
    public const long None = -1;

    /// <summary>The partition that has the record, if the topic has grown and it is not the requested one.</summary>
    [WireOptional]
    public int? Partition { get; init; }
}
