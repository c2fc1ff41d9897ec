using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns a topic's settings, replicas and offsets.</summary>
[WireRequest<DescribeTopicResponse>(4)]
internal sealed partial record DescribeTopicRequest(string Name);

/// <summary>A topic in detail.</summary>
/// <param name="ReplicaCount">Replicas per partition.</param>
/// <param name="Partitions">By number. The offsets are those of this broker's replicas; ListOffsets is exact.</param>
[WireRecord]
internal sealed partial record DescribeTopicResponse(
    string Name, int ReplicaCount, IReadOnlyList<DescribedPartition> Partitions)
{
    /// <summary>All settings, each in the largest unit that divides its value.</summary>
    [WireOptional]
    public IReadOnlyList<KeyValuePair<string, string>> Config { get; init; } = [];

    /// <summary>The topic's id. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}
