using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Commits or aborts a transaction. A retry returns the same outcome.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Commit">False: abort.</param>
[WireRequest<EndTransactionResponse>(52, Quota = ApiQuota.Essential)]
internal sealed partial record EndTransactionRequest(string Id, long ProducerId, int Epoch, bool Commit)
{
    /// <summary>How long after sending a commit a client may start to use the transaction that it opens.</summary>
    public const int ChainWindowMs = 1_000;

    /// <summary>Asks a commit to open the next transaction, with the same participants.</summary>
    [WireOptional]
    public bool Chain { get; init; }
}

/// <summary>The final outcome, which may differ from the requested one.</summary>
/// <param name="IsFenced">Another producer has taken over the id.</param>
[WireRecord]
internal sealed partial record EndTransactionResponse(bool IsCommitted, bool IsFenced)
{
    /// <summary>The commit has started the transaction of the next epoch, which the client must end.</summary>
    [WireOptional]
    public bool HasNext { get; init; }

    /// <summary>The participants accept that transaction's requests.</summary>
    [WireOptional]
    public bool IsNextOpen { get; init; }
}
