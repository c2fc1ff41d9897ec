namespace ClusterLog.Client;

/// <summary>How a <see cref="Transaction"/> ended.</summary>
public enum TransactionOutcome
{
    /// <summary>
    /// The transaction may or may not have committed. Call <see cref="Transaction.CommitAsync"/> again to find out; do
    /// not repeat its work.
    /// </summary>
    Unknown = 0,

    /// <summary>The transaction committed: all of its changes take effect.</summary>
    Committed = 1,

    /// <summary>
    /// The transaction aborted: none of its changes take effect. Its work can be repeated in a new transaction.
    /// </summary>
    Aborted = 2,

    /// <summary>
    /// The transaction aborted because another producer has taken over the transactional id. Dispose this producer.
    /// </summary>
    Fenced = 3,
}
