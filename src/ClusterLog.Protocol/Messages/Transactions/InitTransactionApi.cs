using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Takes over a transactional id: fences its earlier producer and aborts its open transaction.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="TimeoutMs">How long each transaction may stay open.</param>
/// <param name="Nonce">Random, not -1, and the same in retries.</param>
[WireRequest<InitTransactionResponse>(50)]
internal sealed partial record InitTransactionRequest(string Id, int TimeoutMs, long Nonce);

/// <summary>The producer's identity for its first transaction.</summary>
/// <param name="Epoch">Each end of a transaction raises it by one.</param>
[WireRecord]
internal sealed partial record InitTransactionResponse(long ProducerId, int Epoch);
