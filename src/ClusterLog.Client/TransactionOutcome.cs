namespace ClusterLog.Client;

/// <summary>How a <see cref="Transaction"/> ended.</summary>
public enum TransactionOutcome
{
    /// <summary>It may have committed or not. Call <see cref="Transaction.CommitAsync"/> again to find out; do not repeat its work.</summary>
    Unknown = 0,

    /// <summary>All of it takes effect.</summary>
    Committed = 1,

    /// <summary>None of it takes effect. Its work can be repeated in a new transaction.</summary>
    Aborted = 2,

    /// <summary>None of it takes effect, and another producer has taken over the transactional id. Dispose this one.</summary>
    Fenced = 3,
}
