using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Gives pending records to a consumer, or delivers its own again. ReadPending gets their content.</summary>
/// <param name="RequestId">Random, and the same in a retry, which then gets the same response. 0: none.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<ClaimPendingResponse>(225)]
internal sealed partial record ClaimPendingRequest(
    PendingTarget Target, long RequestId, int TimeoutMs, PendingClaim Claim);

/// <summary>The claim is committed.</summary>
/// <param name="Records">The claimed and the gone records, in the order in which they were examined.</param>
/// <param name="Next">The offset at which a scan continues; -1 at its end.</param>
[WireRecord]
internal sealed partial record ClaimPendingResponse(IReadOnlyList<PendingRange> Records, long Next);
