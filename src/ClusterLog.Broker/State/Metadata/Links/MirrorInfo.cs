using System.Collections.Immutable;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One topic of a link. Immutable.</summary>
/// <param name="SourceTopicId">Empty if the source has no topic ids.</param>
[WireRecord]
internal sealed partial record MirrorInfo(string Topic, Guid SourceTopicId)
{
    [WireField]
    public MirrorState State { get; init; }

    [WireField]
    public MirrorStopReason StopReason { get; init; }

    [WireField]
    public string StopMessage { get; init; } = "";

    /// <summary>
    /// When an operator last agreed to continue past deleted records or missed tombstones, in Unix milliseconds; 0 if
    /// never. It covers each partition until that has caught up to a later time.
    /// </summary>
    [WireField]
    public long GapAcceptedAtMs { get; init; }

    [WireField]
    public bool IsFailover { get; init; }

    /// <summary>The partitions' positions at their fences; empty until it is promoted.</summary>
    [WireField]
    public ImmutableArray<MirrorPartition> Fenced { get; init; } = [];

    /// <summary>The metadata entry that last asked to promote it. Topics with the same are fenced together.</summary>
    [WireOptional]
    public long PromotionId { get; init; }

    /// <summary>When it last stopped, in Unix milliseconds; 0 if that is unknown.</summary>
    [WireOptional]
    public long StoppedAtMs { get; init; }

    /// <summary>The first offsets that the source deleted before the link had copied them, in words.</summary>
    [WireOptional]
    public string FirstGap { get; init; } = "";

    /// <summary>The transactions that its failover may have left incomplete.</summary>
    [WireOptional]
    public ImmutableArray<TransactionInDoubt> Transactions { get; init; } = [];

    [WireOptional]
    public SourceDemotion SourceDemotion { get; init; }

    /// <summary>
    /// The first partition that a growth has added after the copy began, or after a gap was last accepted; 0 for none.
    /// </summary>
    [WireOptional]
    public int FirstLateChild { get; init; }

    /// <summary>Whether it only keeps the records of a topic that the source has deleted.</summary>
    public bool IsOfDeletedTopic => State == MirrorState.Stopped && StopReason == MirrorStopReason.SourceDeleted;

    /// <summary>Whether the link has yet to demote the source's topic.</summary>
    public bool AwaitsDemotion => SourceDemotion is SourceDemotion.Pending or SourceDemotion.Refused;

    /// <summary>Whether the link may still change the topic, because its fencing has not begun.</summary>
    public bool IsOpen => State is not (MirrorState.Fencing or MirrorState.Promoted);
}
