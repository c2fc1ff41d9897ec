namespace ClusterLog.Client;

/// <summary>A subscription's record that this client holds until it is settled or its lease expires.</summary>
/// <param name="Record">The record.</param>
/// <param name="Token">
/// The lease's fencing token, which increases with each delivery of the record. An external system can reject writes
/// with a lower token than it has already seen.
/// </param>
/// <param name="Deliveries">The number of deliveries, including this one.</param>
/// <param name="Failures">The number of failed deliveries: failures reported by workers, and expired leases.</param>
public readonly record struct LeasedRecord(ConsumedRecord Record, long Token, int Deliveries, int Failures)
{
    /// <summary>Whether the record may have crashed a worker, so that its handler is to run alone.</summary>
    internal bool IsSuspect { get; init; }
}
