namespace ClusterLog.Protocol;

/// <summary>
/// The delivery state of a record in a subscription. The numeric values are part of the wire protocol.
/// </summary>
public enum WorkState : byte
{
    /// <summary>The record is available to workers: it is due for its first delivery or for a redelivery.</summary>
    Ready = 1,

    /// <summary>The record has never been delivered and is not due yet.</summary>
    Delayed = 2,

    /// <summary>The record is <see cref="InFlight"/>, or <see cref="Ready"/> because its lease has expired.</summary>
    Leased = 3,

    /// <summary>The record is <see cref="Retrying"/>, or <see cref="Ready"/> because its retry is due.</summary>
    Waiting = 4,

    /// <summary>The record was dead-lettered and blocks its key, or it waits for a dead-letter topic.</summary>
    Parked = 5,

    /// <summary>
    /// A worker holds the record under a lease that has not expired. Brokers up to version 0.2.0 reject requests for
    /// this state.
    /// </summary>
    InFlight = 6,

    /// <summary>
    /// The record was released or failed, and is not due for redelivery yet. Brokers up to version 0.2.0 reject
    /// requests for this state.
    /// </summary>
    Retrying = 7,
}
