namespace ClusterLog.Broker.State.Queues;

/// <summary>Adjacent records that somebody was given together, and that have come to it equally often.</summary>
/// <param name="First">The first one's offset.</param>
/// <param name="Count">How many, 1 or more.</param>
/// <param name="Token">The index of the entry that leased them.</param>
/// <param name="Deliveries">How often they were leased, this time included.</param>
/// <param name="Failures">How often that came to nothing before.</param>
internal readonly record struct QueueLease(long First, int Count, ulong Token, int Deliveries, int Failures)
{
    /// <inheritdoc cref="QueueRun.IsSuspect"/>
    public bool IsSuspect { get; init; }

    /// <summary>The named consumer for which the records are pending; null if they are leased.</summary>
    public string? Consumer { get; init; }
}
