using ClusterLog.Client.Queues;

namespace ClusterLog.Client;

/// <summary>
/// How a client works for a subscription; see
/// <see cref="ClusterLogClient.WorkAsync(string, Func{LeasedRecord, CancellationToken, Task}, WorkerOptions, CancellationToken)"/>.
/// </summary>
public sealed record WorkerOptions
{
    // What brokers allow.
    private static readonly TimeSpan LeaseMax = TimeSpan.FromHours(12);

    /// <summary>
    /// How many handlers run at the same time; default 1. Up to twice as many records wait for them, eight times as many for quick
    /// ones; those that wait for long go back to other workers.
    /// </summary>
    public int Workers { get; init; } = 1;

    /// <summary>How many records the client has at a time, about; default 1,000. Each broker may give one more.</summary>
    public int InFlightMax { get; init; } = 1_000;

    /// <summary>
    /// How many records are received before anybody asks for them, up to four times as many while they are taken quickly; default 0. Spares
    /// those who take few at a time the wait for a commit.
    /// </summary>
    public int Prefetch { get; init; }

    /// <summary>
    /// After handlers' acks have left, the next are gathered for so long, 0 to 1 s; default 20 ms. If the process dies, those records are
    /// handled again. Acks that other records may wait for are not gathered: where the subscription has <c>order=key</c> or
    /// <c>in.flight.max</c> when the work begins.
    /// </summary>
    public TimeSpan AckInterval { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How many bytes of records a broker gives at a time, about; default 4 MiB. A larger record comes by itself.</summary>
    public int ReceiveBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// How long a record stays with this client if nothing is heard of it any more, 0 to 12 h; default null, for that of the subscription.
    /// As long as the client runs it extends the leases of what it works on, so this is no limit for the work.
    /// With 0, or 1 ms, records are hidden from nobody and not extended: they can be settled until somebody receives them again, which counts
    /// as a failure. That is for <see cref="ClusterLogClient.OpenWorker"/> alone: handlers refuse it.
    /// </summary>
    public TimeSpan? Lease { get; init; }

    /// <summary>
    /// Which errors of a handler another attempt may cure; default all. A record that fails with another goes to the dead letters at once.
    /// </summary>
    public Func<Exception, bool> ShouldRetry { get; init; } = static _ => true;

    /// <summary>
    /// How long handlers that run may take to end when the call is cancelled; default 20 s. After that their tokens are cancelled too, and
    /// their records go to others.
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

    /// <summary>Whether handlers get the records, which need them to be theirs while they run.</summary>
    internal bool IsForHandlers { get; init; }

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
