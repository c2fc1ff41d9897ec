using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates or deletes a named consumer, or sets a subscription's position.</summary>
/// <param name="RequestId">Random, and the same in a retry, which then gets the same response. 0: none.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterPendingResponse>(227)]
internal sealed partial record AlterPendingRequest(
    PendingTarget Target, long RequestId, int TimeoutMs, PendingAlteration Alteration);

/// <summary>The change is committed.</summary>
/// <param name="Result">1 if the consumer was created, else 0; the deleted one's pending count; the position.</param>
[WireRecord]
internal sealed partial record AlterPendingResponse(long Result);
