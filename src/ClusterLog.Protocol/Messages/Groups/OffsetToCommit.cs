using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One offset in a commit.</summary>
/// <param name="Epoch">The epoch of the partition's grant; 0 from outside the group.</param>
/// <param name="Offset">The first unprocessed offset, 0 or more.</param>
/// <param name="Metadata">Up to 4,096 bytes of client text; may be empty.</param>
[WireRecord]
internal sealed partial record OffsetToCommit(string Topic, int Partition, long Epoch, long Offset, string Metadata)
{
    /// <summary>The id that the topic must have, in a commit from outside the group.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}
