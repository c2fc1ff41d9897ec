namespace ClusterLog.Client;

/// <summary>A record of a subscription that is this client's to work on, until it is settled or its lease is over.</summary>
/// <param name="Record">The record.</param>
/// <param name="Token">
/// What stands for this lease: it rises each time that the record is given out. Another system can refuse what comes with a lower one than it
/// has seen.
/// </param>
/// <param name="Deliveries">How often the record was given out, this time included.</param>
/// <param name="Failures">How often that has failed: by what a worker said, or by a lease that ran out.</param>
public readonly record struct LeasedRecord(ConsumedRecord Record, long Token, int Deliveries, int Failures)
{
    /// <summary>Whether the record may have crashed a worker, so that its handler is to run alone.</summary>
    internal bool IsSuspect { get; init; }
}
