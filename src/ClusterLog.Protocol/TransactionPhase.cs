namespace ClusterLog.Protocol;

/// <summary>The state of a transactional id's latest transaction, as its coordinator sees it.</summary>
public enum TransactionPhase
{
    /// <summary>The id has had no transaction.</summary>
    Empty = 0,

    /// <summary>Undecided. Readers of its partitions wait for it.</summary>
    Open = 1,

    /// <summary>Committed, but some participants do not know yet.</summary>
    Committing = 2,

    /// <summary>Aborted, but some participants do not know yet.</summary>
    Aborting = 3,

    /// <summary>Committed everywhere.</summary>
    Committed = 4,

    /// <summary>Aborted everywhere.</summary>
    Aborted = 5,
}
