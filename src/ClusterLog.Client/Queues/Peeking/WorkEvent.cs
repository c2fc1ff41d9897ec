using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// An event in a record's delivery history; see
/// <see cref="Admin.TraceRecordAsync(string, int, Protocol.Offset, CancellationToken)"/>.
/// </summary>
/// <param name="Kind">The type of event.</param>
/// <param name="At">
/// The time of the event, by the partition leader's clock or, for the append event, by the producer's.
/// </param>
public sealed record WorkEvent(WorkEventKind Kind, DateTimeOffset At)
{
    /// <summary>
    /// The client name and address of the worker that held the lease. Null if the event involves no lease, or this
    /// information was lost in a broker failure.
    /// </summary>
    public string? Worker { get; init; }

    /// <summary>For a lease event, the number of deliveries including this one; otherwise 0.</summary>
    public int Deliveries { get; init; }

    /// <summary>When the lease expires or the record becomes due for redelivery; null if neither applies.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The reason given for a failure or rejection; otherwise empty.</summary>
    public string Reason { get; init; } = string.Empty;

    /// <summary>Whether the event had no effect because the worker's lease had already ended.</summary>
    public bool IsTooLate { get; init; }
}
