using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Invariants;

/// <summary>What there is to know of records that a worker is given at once.</summary>
/// <param name="Records">The records, by their offsets.</param>
/// <param name="AskedAt">When the worker had asked for any, as the number of an event.</param>
/// <param name="LeasedAt">When the leader leased them, by its own clock, in Unix milliseconds.</param>
/// <param name="StartOffset">Where the partition began when they left the broker.</param>
internal sealed record GivenWork(
    IReadOnlyDictionary<long, WorkloadRecord> Records, long AskedAt, long LeasedAt, long StartOffset)
{
    /// <summary>Whether the worker accepts several records of one key.</summary>
    public bool KeyBatches { get; init; }

    /// <summary>
    /// When the leader chose the record at an offset. That precedes <see cref="LeasedAt"/> if an earlier lease was
    /// returned undelivered, because the record keeps its key's turn.
    /// </summary>
    public Func<long, long?> PickedAt { get; init; } = static _ => null;
}
