using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Aborts another producer's open transaction.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Number">From ListTransactions, so that a later transaction is not affected.</param>
[WireRequest<AbortTransactionResponse>(54)]
internal sealed partial record AbortTransactionRequest(string Id, long Number);

/// <summary>The transaction is no longer open. It may have committed before the request arrived.</summary>
[WireRecord]
internal sealed partial record AbortTransactionResponse;
