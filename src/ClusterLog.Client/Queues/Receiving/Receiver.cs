using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Leases a subscription's records for one consumer of any protocol, and holds the leases until they are settled. It
/// waits at every leader and follows leader changes. Records that it leases but does not hand out go back to the queue
/// without counting as a delivery. Thread safe.
/// </summary>
internal sealed class Receiver : IAsyncDisposable
{
    private readonly ClusterAccess _access;
    private readonly ReceiveMode _mode;
    private readonly LeaseReaders _readers;
    private readonly LeaseKeeper _keeper;
    private readonly PollLoop _polls;
    private int _disposed;

    public Receiver(ClusterAccess access, string subscription, ReceiverOptions options)
    {
        (_access, _mode) = (access, options.Mode);
        Leases = new LeaseTable(access.Time);
        _readers = new LeaseReaders(Leases, new Prefetch(options.Prefetch, access.Time));
        _keeper = new LeaseKeeper(access, subscription, options, Leases, _readers.StopAhead);
        if (options.KeyBatches)
        {
            // The rest of a key's batch must not reach a later call, which may run before this one's records are done.
            _readers.Served += _keeper.ReturnWaiting;
        }

        _polls = new PollLoop(access, subscription, options, _keeper, _readers);
    }

    /// <inheritdoc cref="LeaseKeeper.Failure"/>
    public ClusterLogException? SettleFailure => _keeper.Failure;

    internal LeaseTable Leases { get; }

    /// <inheritdoc cref="PolledTopics.AreAcksAwaited"/>
    internal bool AreAcksAwaited => _polls.AreAcksAwaited;

    /// <summary>Only what settling a record needs, for callers that keep many.</summary>
    public static LeasedRecord WithoutPayload(in LeasedRecord leased) => HeldLease.WithoutPayload(leased);

    /// <summary>Waits for records and leases them. Returns none once the wait is over and no leader has any.</summary>
    /// <param name="credit">The maximum number of records, 1 or more.</param>
    /// <param name="wait">May be infinite; transient errors are then retried without limit.</param>
    /// <param name="cancellationToken">Ends the wait. A cancelled call holds no records.</param>
    /// <exception cref="ClusterLogException">
    /// The subscription does not exist, or a leader has not answered within the request timeout after the wait.
    /// </exception>
    public async Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(
        int credit, TimeSpan wait, CancellationToken cancellationToken)
    {
        var taken = await TakeAsync(credit, wait, cancellationToken).ConfigureAwait(false);
        var records = new LeasedRecordList([.. taken.Select(static lease => lease.Box)]);
        for (var i = 0; _mode == ReceiveMode.Consumer && i < taken.Count; i++)
        {
            taken[i].ForgetPayload();
        }

        // The wrapper also implements the non-generic IList, which a worker's callers may cast to.
        return _mode == ReceiveMode.Worker ? records.AsReadOnly() : records;
    }

    /// <summary>Lets consumers of a lower priority have the records until the next receive.</summary>
    public void ReportNoCredit() => _polls.ReportNoCredit();

    /// <inheritdoc cref="LeaseKeeper.Settle"/>
    public void Settle(IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "") =>
        _keeper.Settle(records, verb, delayMs, reason);

    /// <summary>Settles records and waits for the answers, however long that takes. The call has the results.</summary>
    public async Task SettleAsync(SettleCall call)
    {
        if (call.Verb == SettleVerb.Isolate
            || (call.Verb == SettleVerb.Extend && !ZeroLease.Is(TimeSpan.FromMilliseconds(call.DelayMs))))
        {
            await _keeper.SendAsync(call).ConfigureAwait(false);
            return;
        }

        Leases.BeginSettling(call.Records);
        await _keeper.SendAsync(call).ConfigureAwait(false);
        Forget(call.Records);
    }

    /// <inheritdoc cref="LeaseKeeper.DrainAsync"/>
    public Task DrainAsync() => _keeper.DrainAsync();

    /// <summary>
    /// Interrupts the polls, waits for their answers and gives back what was not handed out. Received records stay
    /// leased. Later receives fail.
    /// </summary>
    public Task StopReceivingAsync() => _polls.StopAsync();

    /// <summary>As <see cref="DisposeAsync"/>, but continues in the background if a leader is slow to answer.</summary>
    public async Task CloseAsync(TimeSpan waitMax)
    {
        var closing = DisposeAsync().AsTask();
        await closing.WaitAsync(waitMax, _access.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _access.AwaitOnDispose(closing);
    }

    /// <summary>
    /// Stops receiving, releases the unsettled records, and waits up to the request timeout for that.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            await _polls.DisposeAsync().ConfigureAwait(false);
            await _keeper.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>As <see cref="ReceiveAsync"/>, with what tells that a lease has ended.</summary>
    internal Task<IReadOnlyList<HeldLease>> TakeAsync(int credit, TimeSpan wait, CancellationToken cancellationToken)
    {
        var reader = new LeaseReader(credit, _access.Time.GetTimestamp(), _access.Time.GetTimestampIn(wait));
        var taking = _readers.WaitAsync(reader, cancellationToken);
        _polls.Look(hasDeadline: wait != Timeout.InfiniteTimeSpan);
        return taking;
    }

    /// <summary>Stops holding records that are settled elsewhere, which makes room for more.</summary>
    internal void Forget(IReadOnlyList<LeasedRecord> records)
    {
        Leases.Remove(records);
        _polls.Look(hasDeadline: false);
    }
}
