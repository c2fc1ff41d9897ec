using System.Collections.Immutable;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One topic of a link. Immutable.</summary>
/// <param name="SourceTopicId">Empty if the source has no topic ids.</param>
internal sealed record MirrorInfo(string Topic, Guid SourceTopicId)
{
    public MirrorState State { get; init; }

    public MirrorStopReason StopReason { get; init; }

    public string StopMessage { get; init; } = "";

    /// <summary>
    /// When an operator last agreed to continue past deleted records or missed tombstones, in Unix milliseconds; 0 if
    /// never. It covers each partition until that has caught up to a later time.
    /// </summary>
    public long GapAcceptedAtMs { get; init; }

    public bool IsFailover { get; init; }

    /// <summary>The partitions' positions at their fences; empty until it is promoted.</summary>
    public ImmutableArray<MirrorPartition> Fenced { get; init; } = [];
}
