using System.Text;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <summary>
/// Receives and settles a subscription's records manually. Created by <see cref="ClusterLogClient.OpenWorker"/>. No
/// other worker receives a record while this one holds it: its lease is extended automatically until the record is
/// settled, the worker is disposed or it loses contact with the brokers. So settle every received record with
/// <see cref="AckAsync"/>, <see cref="ReleaseAsync"/>, <see cref="FailAsync"/> or <see cref="RejectAsync"/>. Thread
/// safe.
/// </summary>
public sealed class Worker : IWorker
{
    // Brokers keep no more of a reason, and a record's exception may say anything.
    private const int ReasonLengthMax = 128;

    private static readonly TimeSpan WaitDefault = TimeSpan.FromSeconds(20);

    private readonly ClusterAccess _access;
    private readonly Receiver _receiver;
    private int _disposed;

    /// <param name="access">The cluster.</param>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">The settings.</param>
    /// <param name="ahead">How many records are to be there before anybody asks for them, at least.</param>
    internal Worker(ClusterAccess access, string subscription, WorkerOptions options, int ahead = 0)
    {
        (_access, Subscription, Options) = (access, subscription, options);
        _receiver = new Receiver(access, subscription, new ReceiverOptions
        {
            // Key batches are not buffered, so only one leader is asked at a time.
            Mode = options.KeyBatches ? ReceiveMode.Consumer : ReceiveMode.Worker,
            KeyBatches = options.KeyBatches,
            Priority = options.Priority,
            Lease = options.Lease,
            BytesMax = options.ReceiveBytesMax,
            InFlightMax = options.InFlightMax,
            Prefetch = ahead,
            Isolates = options.IsForHandlers,
        });
    }

    /// <summary>The subscription's name.</summary>
    public string Subscription { get; }

    /// <summary>The worker's options.</summary>
    public WorkerOptions Options { get; }

    /// <summary>For how long handlers' acks are gathered.</summary>
    internal TimeSpan AckInterval => _receiver.AreAcksAwaited ? TimeSpan.Zero : Options.AckInterval;

    /// <summary>
    /// Waits for records and leases them. Returns records from one partition, or records that have already arrived at
    /// the client. Returns an empty list once the wait has elapsed and every partition's leader has reported no
    /// records.
    /// </summary>
    /// <param name="recordsMax">The maximum number of records, at least 1.</param>
    /// <param name="wait">How long to wait if no records are available; default 20 s.</param>
    /// <param name="cancellationToken">Cancels the wait, in which case this call leases no records.</param>
    /// <exception cref="ClusterLogException">
    /// The subscription does not exist, or a partition had no reachable leader for the wait plus the client's request
    /// timeout.
    /// </exception>
    public async Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(
        int recordsMax, TimeSpan? wait = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(recordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(wait ?? WaitDefault, TimeSpan.Zero);
        return await _receiver.ReceiveAsync(recordsMax, wait ?? WaitDefault, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Acknowledges the records, so that they are not delivered again.</summary>
    /// <param name="records">Records received by any worker of the subscription.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be settled.</param>
    /// <exception cref="LeaseLostException">
    /// The leases of some records were lost; the others are settled. If
    /// <see cref="ClusterLogException.IsOutcomeUnknown"/> is true, a response was lost and this call most likely
    /// settled all of them.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// No broker responded within the client's request timeout. The worker keeps retrying, so the records may still be
    /// settled.
    /// </exception>
    public Task AckAsync(IReadOnlyList<LeasedRecord> records, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Ack, 0, string.Empty, cancellationToken);

    /// <summary>
    /// Releases the records for redelivery to any worker, without counting a failure. Throws the same exceptions as
    /// <see cref="AckAsync"/>.
    /// </summary>
    /// <param name="records">Records received by any worker of the subscription.</param>
    /// <param name="delay">The delay before redelivery; default none.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be settled.</param>
    public Task ReleaseAsync(
        IReadOnlyList<LeasedRecord> records, TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Release, ToMilliseconds(delay), string.Empty, cancellationToken);

    /// <summary>
    /// Marks the records as failed, so that they are redelivered, or dead-lettered once their retries are exhausted.
    /// Throws the same exceptions as <see cref="AckAsync"/>.
    /// </summary>
    /// <param name="records">Records received by any worker of the subscription.</param>
    /// <param name="reason">A human-readable reason, truncated to 128 bytes.</param>
    /// <param name="retryAfter">
    /// The delay before redelivery; default null, which uses the subscription's backoff.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be settled.</param>
    public Task FailAsync(
        IReadOnlyList<LeasedRecord> records,
        string reason = "",
        TimeSpan? retryAfter = null,
        CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(
            records, SettleVerb.Fail, retryAfter is { } pause ? ToMilliseconds(pause) : -1, reason, cancellationToken);

    /// <summary>Dead-letters the records immediately. Throws the same exceptions as <see cref="AckAsync"/>.</summary>
    /// <param name="records">Records received by any worker of the subscription.</param>
    /// <param name="reason">A human-readable reason, truncated to 128 bytes.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be settled.</param>
    public Task RejectAsync(
        IReadOnlyList<LeasedRecord> records, string reason = "", CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Reject, 0, reason, cancellationToken);

    /// <summary>
    /// Sets the records' leases to expire after the given time from now. The worker extends leases automatically; call
    /// this to confirm that it still holds the records before an irreversible step.
    /// </summary>
    /// <param name="records">The records.</param>
    /// <param name="lease">
    /// The lease duration, up to 12 h. With 0, the leases expire immediately and are no longer extended.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="LeaseLostException">The leases of some records were lost.</exception>
    /// <exception cref="ClusterLogException">No broker has answered within the client's request timeout.</exception>
    public Task ExtendAsync(IReadOnlyList<LeasedRecord> records, TimeSpan lease, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Extend, ToMilliseconds(lease), string.Empty, cancellationToken);

    /// <summary>
    /// Stops receiving, releases unsettled records and waits for the brokers to confirm all settlements, for at most
    /// the client's request timeout.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        Volatile.Write(ref _disposed, 1);
        return _receiver.DisposeAsync();
    }

    /// <summary>Prefetches at least <paramref name="aheadPerWorker"/> records per handler.</summary>
    internal static Worker Open(ClusterAccess access, string subscription, WorkerOptions? options, int aheadPerWorker)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        options = (options ?? new WorkerOptions()) with { IsForHandlers = aheadPerWorker > 0 };
        options.Validate();
        access.ThrowIfDisposed();
        return new Worker(access, subscription, options, Math.Max(options.Prefetch, options.Workers * aheadPerWorker));
    }

    /// <summary>As <see cref="ReceiveAsync"/>, with what tells that a lease is over.</summary>
    internal Task<IReadOnlyList<HeldLease>> TakeAsync(
        int recordsMax, TimeSpan wait, CancellationToken cancellationToken) =>
        _receiver.TakeAsync(recordsMax, wait, cancellationToken);

    /// <summary>Keeps these received records leased without keeping their contents in memory.</summary>
    internal void ForgetPayloads(IReadOnlyList<LeasedRecord> records) => _receiver.Leases.ForgetPayloads(records);

    /// <summary>Gets no more records, and gives back those that wait. Those that were taken stay.</summary>
    internal Task StopReceivingAsync() => _receiver.StopReceivingAsync();

    /// <summary>Completes when brokers have answered, however long that takes. Does not fail: the call tells what has come of it.</summary>
    internal async Task<SettleCall> SettleAsync(
        IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "", string details = "")
    {
        var call = new SettleCall(records, verb, delayMs, Shorten(reason)) { Details = details };
        await _receiver.SettleAsync(call).ConfigureAwait(false);
        return call;
    }

    /// <summary>A transaction is about to hold these records' leases.</summary>
    internal void StopExtending(IReadOnlyList<LeasedRecord> records) => _receiver.Leases.BeginSettling(records);

    /// <summary>These records are settled, which makes room for more.</summary>
    internal void Forget(IReadOnlyList<LeasedRecord> records) => _receiver.Forget(records);

    /// <summary>Acks a record together with its handler's output. After an abort, the caller settles it.</summary>
    internal async Task<TransactionOutcome> CommitAsync(
        LeasedRecord record, HandlerOutput output, CancellationToken cancellationToken)
    {
        var outcome = await output.CommitAsync(new AckInput(this, record), cancellationToken).ConfigureAwait(false);
        if (outcome == TransactionOutcome.Unknown)
        {
            // The lease expires, unless the transaction has committed.
            Forget([record]);
        }

        return outcome;
    }

    /// <summary>Whether a record whose handler has thrown fails or is rejected.</summary>
    internal async Task<SettleVerb> JudgeAsync(LeasedRecord record, Exception error, CancellationToken token)
    {
        if (!Options.ShouldRetry(error))
        {
            return SettleVerb.Reject;
        }

        if (record.Failures + 1 < Options.FailuresMaxDefault)
        {
            return SettleVerb.Fail;
        }

        try
        {
            var queue = await new SubscriptionLookup(_access).FindAsync(Subscription, token).ConfigureAwait(false);
            var hasNoLimit = queue.Settings.Contains(new(SubscriptionSetting.FailuresMax, "0"));
            var wouldDrop = TopicName.IsPattern(queue.Topic)
                && queue.Settings.Contains(new(SubscriptionSetting.DeadLetterTopic, "none"));
            return hasNoLimit && !wouldDrop ? SettleVerb.Reject : SettleVerb.Fail;
        }
        catch (Exception problem) when (problem is ClusterLogException or OperationCanceledException)
        {
            // The next failure asks again.
            return SettleVerb.Fail;
        }
    }

    // The round trip replaces unpaired surrogates, which cannot be sent.
    internal static string Shorten(string reason) =>
        reason.Length == 0 ? reason : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(reason, 0, Math.Min(reason.Length, ReasonLengthMax)));

    private static int ToMilliseconds(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, TimeSpan.FromMilliseconds(int.MaxValue));
        return (int)time.TotalMilliseconds;
    }

    private async Task SettleOrThrowAsync(
        IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs, string reason, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentNullException.ThrowIfNull(reason);
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        SettleCall call;
        try
        {
            call = await SettleAsync(records, verb, delayMs, reason)
                .WaitAsync(_access.Options.RequestTimeout, _access.Time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException error)
        {
            throw new ClusterLogException(
                ErrorCode.RequestTimedOut,
                $"No broker confirmed the settlement of {HumanFormat.Count(records.Count, "record")} of "
                + $"'{Subscription}' within {HumanFormat.ExactDuration(_access.Options.RequestTimeout)}.",
                error);
        }

        // First: who hears of lost leases takes all other records for settled.
        if (call.Failure is { } failure)
        {
            throw failure;
        }

        if (call.Lost is { Count: > 0 } lost)
        {
            throw new LeaseLostException(lost) { IsOutcomeUnknown = call.MayBeDone };
        }
    }
}
