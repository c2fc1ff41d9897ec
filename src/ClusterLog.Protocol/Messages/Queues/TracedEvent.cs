using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One event in a record's delivery history.</summary>
/// <param name="Entry">The log entry that caused it. For a lease, its token.</param>
/// <param name="AtMs">By the leader's clock.</param>
/// <param name="Token">The lease that it concerns; 0: none.</param>
/// <param name="UntilMs">The end of the lease, or when the record is due again; otherwise 0.</param>
/// <param name="Deliveries">For a lease, how often the record was delivered, including this time; otherwise 0.</param>
/// <param name="Text">The lease holder or the failure reason; otherwise empty.</param>
[WireRecord]
internal sealed partial record TracedEvent(
    ulong Entry, WorkEventKind Kind, long AtMs, ulong Token, long UntilMs, int Deliveries, string Text);
