using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent records in the same state.</summary>
/// <param name="Offset">The first record.</param>
/// <param name="Deliveries">How often they were delivered.</param>
/// <param name="Failures">How many of those deliveries failed.</param>
/// <param name="AtMs">The end of the lease, or the due time; 0: now.</param>
/// <param name="Reason">Why a parked record failed; otherwise empty.</param>
[WireRecord]
internal sealed partial record PeekedRecords(
    long Offset, int Count, int Deliveries, int Failures, long AtMs, string Reason);
