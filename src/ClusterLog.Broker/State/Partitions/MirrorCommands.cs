using System.Collections.Immutable;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Ends an append to a mirror. It follows the batches, so it never claims more than the log has.</summary>
/// <param name="StartOffset">As in a <see cref="TrimCommand"/>.</param>
/// <param name="AgesFromMs">The time from which the records before this entry age; 0 sets none.</param>
/// <param name="Checkpoint"><see cref="MirrorCheckpoint.None"/> keeps the stored one.</param>
[Command(99)]
internal sealed partial record MirroredCommand(
    [WireField(Min = 0)] long StartOffset,
    [WireField(Min = 0)] long AgesFromMs,
    [WireField(Inline = true)] MirrorCheckpoint Checkpoint) : IPartitionCommand;

/// <summary>No copied entry follows it, and no produced one precedes it. Only the first counts.</summary>
/// <param name="NowMs">The leader's time.</param>
/// <param name="ExpiredBeforeMs">The cutoff of the topic's retention time; 0 if it has none.</param>
/// <param name="Checkpoint"><see cref="MirrorCheckpoint.None"/> keeps the stored one.</param>
[Command(100)]
internal sealed partial record MirrorFenceCommand(
    [WireField(Min = 0)] long NowMs,
    [WireField(Min = 0)] long ExpiredBeforeMs,
    [WireField(Inline = true)] MirrorCheckpoint Checkpoint) : IPartitionCommand;

/// <summary>Precedes copied batches, so that no leader can have a transaction's records without knowing it.</summary>
/// <param name="WholeBeforeMs">The transactions that were seen before this time are forgotten.</param>
[Command(103)]
internal sealed partial record MirrorTransactionsCommand(long WholeBeforeMs, ImmutableArray<CopiedTransaction> Added)
    : IPartitionCommand;
