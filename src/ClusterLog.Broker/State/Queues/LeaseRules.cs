namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Apply rules that a <see cref="LeaseChange"/> switches on, from feature level 22. The numbers are in logs.
/// </summary>
[Flags]
internal enum LeaseRules : byte
{
    None = 0,

    /// <summary>A record's token outlasts its expiry, and a later lease that is returned undelivered.</summary>
    KeepsTokens = 1,

    /// <summary>The lease may take several records of one key, in order.</summary>
    KeyBatches = 2,

    /// <summary>Leases shrink as records near the failure limit; see <see cref="RetryBatches"/>. Level 25.</summary>
    ShrinksRetries = 4,
}
