using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Commits or aborts a transaction. A retry returns the same outcome.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Commit">False: abort.</param>
[WireRequest<EndTransactionResponse>(52, Quota = ApiQuota.Essential)]
internal sealed partial record EndTransactionRequest(string Id, long ProducerId, int Epoch, bool Commit);

/// <summary>The final outcome, which may differ from the requested one.</summary>
/// <param name="IsFenced">Another producer has taken over the id.</param>
[WireRecord]
internal sealed partial record EndTransactionResponse(bool IsCommitted, bool IsFenced);
