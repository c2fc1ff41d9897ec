using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>The replicated state of a partition that is or was a mirror, or was restored.</summary>
/// <param name="Origin">The source's start offset when the copy began.</param>
/// <param name="Offset">The end of the log when the checkpoint was stored, or at the fence.</param>
[WireRecord]
internal sealed partial record MirrorProgress(
    bool IsFenced,
    [WireField(Min = 0)] long Origin,
    [WireField(Min = 0)] long Offset,
    [WireField(Inline = true)] MirrorCheckpoint Checkpoint)
{
    public static MirrorProgress Initial { get; } = new(IsFenced: false, Origin: 0, Offset: 0, MirrorCheckpoint.None);

    /// <summary>Oldest first. The newest can reach beyond the log, if their batches were not committed.</summary>
    [WireOptional]
    public ImmutableArray<CopiedTransaction> Transactions { get; init; } = [];
}
