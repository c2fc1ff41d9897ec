namespace ClusterLog.Client;

/// <summary>The unfinished records of a subscription, over all its partitions.</summary>
/// <param name="Ready">Due and not leased, including records that wait for an earlier one of their key.</param>
/// <param name="Delayed">Never delivered and not due yet.</param>
/// <param name="Retrying">Returned with a delay that has not passed.</param>
/// <param name="InFlight">Under a lease that has not expired.</param>
/// <param name="Consumers">
/// In a list, the consumers of all protocols. In a count, those attached by <see cref="QueueAdmin.AttachAsync"/>.
/// </param>
public sealed record QueueDepth(long Ready, long Delayed, long Retrying, long InFlight, int Consumers)
{
    /// <summary>
    /// Waiting records whose due times the leader has yet to read, for example just after a leader change. Up to this
    /// many count as <see cref="Ready"/> although they are <see cref="Delayed"/>, or the reverse.
    /// </summary>
    public long Uninspected { get; init; }

    /// <summary>Failed records that hold back their keys, or that wait for a dead-letter topic.</summary>
    public long Parked { get; init; }
}
