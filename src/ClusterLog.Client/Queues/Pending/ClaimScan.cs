using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The result of one step of <see cref="NamedConsumer.ScanAndClaimAsync"/>.</summary>
/// <param name="Claimed">The records that the consumer holds now, by offset.</param>
/// <param name="Gone">The offsets of deleted records that the scan found. They are no longer pending.</param>
/// <param name="Next">The offset at which to continue; null if the scan has reached the end.</param>
public sealed record ClaimScan(IReadOnlyList<PendingRecord> Claimed, IReadOnlyList<Offset> Gone, Offset? Next);
