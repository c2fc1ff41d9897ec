using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Acknowledges pending records, whoever holds them.</summary>
/// <param name="RequestId">Random, and the same in a retry, which then gets the same response. 0: none.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Offsets">At most 10,000. Those that are not pending are ignored.</param>
[WireRequest<AckPendingResponse>(224, Quota = ApiQuota.Essential)]
internal sealed partial record AckPendingRequest(
    PendingTarget Target, long RequestId, int TimeoutMs, IReadOnlyList<long> Offsets);

/// <summary>The acknowledgement is committed.</summary>
/// <param name="Count">How many of the records were pending.</param>
[WireRecord]
internal sealed partial record AckPendingResponse(long Count);
