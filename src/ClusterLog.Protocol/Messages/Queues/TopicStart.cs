using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Where a subscription starts in one of its topics.</summary>
/// <param name="Starts">The first offset of each partition. Omitted partitions start at 0.</param>
[WireRecord]
internal sealed partial record TopicStart(string Topic, IReadOnlyList<long> Starts)
{
    /// <summary>The id that the topic must have. It is checked even without a pattern.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}
