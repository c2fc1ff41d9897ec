namespace ClusterLog.Broker.State.Queues;

/// <summary>The unfinished records of a subscription in one partition.</summary>
/// <param name="End">The offset up to which records were counted.</param>
/// <param name="UnsortedFrom">From here on, filters and delays may not have been applied; null if they have.</param>
/// <param name="IsShedding">Whether some of the counted records are about to be discarded.</param>
internal sealed record QueueCount(long Ready, long Delayed, long Retrying, long InFlight, long End, long? UnsortedFrom, bool IsShedding)
{
    public long Purged { get; init; }

    public long Parked { get; init; }

    /// <summary>See <see cref="PartitionQueues.UninspectedOf"/>.</summary>
    public long Uninspected { get; init; }
}
