using ClusterLog.Client.Queues;

namespace ClusterLog.Client;

/// <summary>
/// Options for a subscription's worker; see
/// <see cref="ClusterLogClient.WorkAsync(string, Func{LeasedRecord, CancellationToken, Task}, WorkerOptions, CancellationToken)"/>.
/// </summary>
public sealed record WorkerOptions
{
    // What brokers allow.
    private static readonly TimeSpan LeaseMax = TimeSpan.FromHours(12);

    /// <summary>
    /// The number of concurrent handlers; default 1. Up to twice as many records are prefetched, or eight times as many
    /// for fast handlers. Prefetched records that wait too long are released to other workers.
    /// </summary>
    public int Workers { get; init; } = 1;

    /// <summary>
    /// The approximate maximum number of records that the client holds at a time; default 1,000. Each broker may exceed
    /// it by one.
    /// </summary>
    public int InFlightMax { get; init; } = 1_000;

    /// <summary>
    /// The number of records to receive before they are requested; default 0. Grows up to fourfold while records are
    /// consumed quickly. It saves callers that receive few records at a time from waiting for each lease to be
    /// committed.
    /// </summary>
    public int Prefetch { get; init; }

    /// <summary>
    /// How long handlers' acks are batched after the previous batch is sent, 0 to 1 s; default 20 ms. If the process
    /// dies, records with unsent acks are handled again. Acks are not batched if other records may be waiting for them,
    /// that is, if the subscription has <c>order=key</c> or <c>in.flight.max</c> when the worker starts.
    /// </summary>
    public TimeSpan AckInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The approximate maximum bytes of records in one response from a broker; default 4 MiB. A larger record is
    /// returned alone.
    /// </summary>
    public int ReceiveBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// How long a record stays leased after the brokers lose contact with this client, 0 to 12 h; default null, which
    /// uses the subscription's lease. A running client extends its leases automatically, so this does not limit
    /// processing time. With 0 or 1 ms, records stay visible to other workers and their leases are not extended: they
    /// can be settled until they are received again, which counts as a failure. Those two values require
    /// <see cref="ClusterLogClient.OpenWorker"/> without <c>Prefetch</c>; handlers reject them.
    /// </summary>
    public TimeSpan? Lease { get; init; }

    /// <summary>
    /// Decides whether a handler's exception is retryable; by default all are. If it returns false, the record is
    /// dead-lettered immediately.
    /// </summary>
    public Func<Exception, bool> ShouldRetry { get; init; } = static _ => true;

    /// <summary>
    /// How long running handlers may take to finish after the call is cancelled; default 20 s. After that, their tokens
    /// are cancelled too, and their records are released to other workers.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// A record that may have crashed a worker is handled alone. This limits how long it waits for running handlers, and then how long
    /// other records wait for it. After that they run side by side, but never two such records. Up to 12 h; default 30 s.
    /// </summary>
    public TimeSpan IsolationTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// With <c>order=key</c>, lets one receive return several records of a key, in offset order; default false. Process
    /// them in that order, and release the later ones when one fails. Handlers and <see cref="Prefetch"/> refuse it.
    /// </summary>
    public bool KeyBatches { get; init; }

    /// <summary>
    /// The worker gets records only while no consumer of a higher priority has room for them; default 0, and may be
    /// negative. Brokers up to release 0.2.0 ignore it.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>Whether handlers get the records, which need them to be theirs while they run.</summary>
    internal bool IsForHandlers { get; init; }

    /// <summary>Whether dead letters get the exception chain and stack traces.</summary>
    internal bool ReportsExceptions { get; init; }

    /// <summary>After how many failures to reject a record, if its queue has no limit.</summary>
    internal int FailuresMaxDefault { get; init; } = int.MaxValue;

    /// <summary>Whether records are received unasked: with a lease of 0 those would be the same again and again.</summary>
    internal bool ReceivesAhead => IsForHandlers || Prefetch > 0;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Workers, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(InFlightMax, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(Prefetch);
        ArgumentOutOfRangeException.ThrowIfLessThan(AckInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(AckInterval, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(ReceiveBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Lease ?? LeaseMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Lease ?? LeaseMax, LeaseMax);
        ArgumentNullException.ThrowIfNull(ShouldRetry);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(IsolationTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(IsolationTimeout, LeaseMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(StopTimeout, TimeSpan.Zero);
        if (ReceivesAhead && KeyBatches)
        {
            throw new ArgumentException(
                "WorkerOptions.KeyBatches needs OpenWorker without Prefetch. Handlers and prefetching would start a "
                + "record before the previous one of its key is settled.");
        }

        if (ReceivesAhead && ZeroLease.Is(Lease ?? LeaseMax))
        {
            throw new ArgumentException($"WorkerOptions.Lease is {Lease}. {ZeroLease.Advice}");
        }
    }
}
