using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A subscription's record, returned by a peek without being leased.</summary>
/// <param name="Record">The record.</param>
/// <param name="State">The record's state.</param>
/// <param name="Deliveries">The number of deliveries.</param>
/// <param name="Failures">The number of failed deliveries.</param>
public readonly record struct PeekedRecord(ConsumedRecord Record, WorkState State, int Deliveries, int Failures)
{
    /// <summary>When its lease expires or it becomes due for delivery; null if neither applies.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The failure reason if the record is parked; otherwise empty.</summary>
    public string Reason { get; init; } = string.Empty;
}
