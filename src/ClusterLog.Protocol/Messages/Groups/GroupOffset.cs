using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A group's committed offset in one partition.</summary>
/// <param name="Offset">The first unprocessed offset.</param>
/// <param name="Metadata">The client's text.</param>
/// <param name="CommittedAtMs">By the coordinator's clock.</param>
[WireRecord]
internal sealed partial record GroupOffset(
    string Topic, int Partition, long Offset, string Metadata, long CommittedAtMs)
{
    /// <summary>The topic's id. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}
