using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One topic in a metadata response.</summary>
/// <param name="Error">UnknownTopic if it does not exist; the other fields are then empty.</param>
/// <param name="ReplicaCount">Replicas per partition.</param>
/// <param name="Partitions">By number.</param>
[WireRecord]
internal sealed partial record MetadataTopic(
    string Name, ErrorCode Error, int ReplicaCount, IReadOnlyList<MetadataPartition> Partitions)
{
    /// <summary>The metadata version that created the topic. Only in WatchMetadata; 0 in Metadata.</summary>
    [WireOptional]
    public long CreatedAt { get; init; }

    /// <summary>The topic's id. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>The topic's record size limit if above 1 MiB, else 0. Needs <c>responseBytesMax</c>.</summary>
    [WireOptional]
    public int RecordBytesMax { get; init; }

    /// <summary>The link that copies it, if it is a mirror. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public string MirrorLink { get; init; } = "";

    /// <summary>nil unless the topic has grown in key order. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public MetadataSplits? Splits { get; init; }
}
