using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A partition that a group member may consume.</summary>
/// <param name="Epoch">Increases with each grant of the partition.</param>
/// <param name="CommittedOffset">
/// Where to start. -1: nothing was committed; -2: the same, and start at the earliest record.
/// </param>
[WireRecord]
internal sealed partial record AssignedPartition(string Topic, int Partition, long Epoch, long CommittedOffset)
{
    /// <summary>The offset of a partition that is newer than the group's subscription. Needs wantsIds.</summary>
    public const long FromStart = -2;

    /// <summary>The topic's id. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>In a grown topic, what to process first. Needs <c>keepsOrder</c>. Any response may change it.</summary>
    [WireOptional]
    public IReadOnlyList<AwaitedParent> Parents { get; init; } = [];
}
