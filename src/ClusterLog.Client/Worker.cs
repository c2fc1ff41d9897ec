using System.Text;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// Gets records of a subscription and settles them, by hand; made by <see cref="ClusterLogClient.OpenWorker"/>. Nobody else gets a record that
/// this worker has: its lease is extended until it is settled, the worker is disposed, or nothing is heard of it any more. So each record that
/// is received has to be settled, by one of <see cref="AckAsync"/>, <see cref="ReleaseAsync"/>, <see cref="FailAsync"/> and
/// <see cref="RejectAsync"/>. Thread safe.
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
            Lease = options.Lease,
            BytesMax = options.ReceiveBytesMax,
            InFlightMax = options.InFlightMax,
            Prefetch = ahead,
            Isolates = options.IsForHandlers,
        });
    }

    /// <summary>The subscription's name.</summary>
    public string Subscription { get; }

    /// <summary>The settings.</summary>
    public WorkerOptions Options { get; }

    /// <summary>For how long handlers' acks are gathered.</summary>
    internal TimeSpan AckInterval => _receiver.AreAcksAwaited ? TimeSpan.Zero : Options.AckInterval;

    /// <summary>
    /// Waits for records, and leases them: those of one partition, or some that have come meanwhile. Returns none if each partition's
    /// leader has said that it has none, and the time is over.
    /// </summary>
    /// <param name="recordsMax">How many at most, 1 or more.</param>
    /// <param name="wait">How long to wait while there are none; default 20 s.</param>
    /// <param name="cancellationToken">Ends the waiting; no record is leased by this call then.</param>
    /// <exception cref="ClusterLogException">
    /// There is no such subscription, or a partition has had no leader that answers for the client's request timeout after the wait.
    /// </exception>
    public async Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(
        int recordsMax, TimeSpan? wait = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(recordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(wait ?? WaitDefault, TimeSpan.Zero);
        return await _receiver.ReceiveAsync(recordsMax, wait ?? WaitDefault, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>These are done, for good.</summary>
    /// <param name="records">Records that were received; from any worker of the subscription.</param>
    /// <param name="cancellationToken">Ends the waiting; the records may be settled all the same.</param>
    /// <exception cref="LeaseLostException">
    /// Some are not the caller's any more. The others are settled. With <see cref="ClusterLogException.IsOutcomeUnknown"/> an answer was lost,
    /// and most likely this very call has settled them all.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// No broker has answered within the client's request timeout. The worker goes on trying, so the records may be settled all the same.
    /// </exception>
    public Task AckAsync(IReadOnlyList<LeasedRecord> records, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Ack, 0, string.Empty, cancellationToken);

    /// <summary>These are given back, to this or other workers, which is no failure. Otherwise as <see cref="AckAsync"/>.</summary>
    /// <param name="records">The records.</param>
    /// <param name="delay">After how long they come again; default at once.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task ReleaseAsync(
        IReadOnlyList<LeasedRecord> records, TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Release, ToMilliseconds(delay), string.Empty, cancellationToken);

    /// <summary>
    /// These have failed: they come again, or go to the dead letters once they have failed too often. Otherwise as <see cref="AckAsync"/>.
    /// </summary>
    /// <param name="records">The records.</param>
    /// <param name="reason">Why, for people; the first 128 bytes are kept.</param>
    /// <param name="retryAfter">After how long they come again; default null, for what the subscription says.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task FailAsync(
        IReadOnlyList<LeasedRecord> records,
        string reason = "",
        TimeSpan? retryAfter = null,
        CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(
            records, SettleVerb.Fail, retryAfter is { } pause ? ToMilliseconds(pause) : -1, reason, cancellationToken);

    /// <summary>These go to the dead letters at once. Otherwise as <see cref="AckAsync"/>.</summary>
    /// <param name="records">The records.</param>
    /// <param name="reason">Why, for people; the first 128 bytes are kept.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task RejectAsync(
        IReadOnlyList<LeasedRecord> records, string reason = "", CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Reject, 0, reason, cancellationToken);

    /// <summary>
    /// Has the leases of these last for so long from now on. The worker extends leases by itself; this is for who wants to know, before a
    /// step that cannot be taken back, that the records are still the caller's.
    /// </summary>
    /// <param name="records">The records.</param>
    /// <param name="lease">How long, up to 12 h. With 0 they run out now, and the worker extends them no more.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="LeaseLostException">Some are not the caller's any more.</exception>
    /// <exception cref="ClusterLogException">No broker has answered within the client's request timeout.</exception>
    public Task ExtendAsync(IReadOnlyList<LeasedRecord> records, TimeSpan lease, CancellationToken cancellationToken = default) =>
        SettleOrThrowAsync(records, SettleVerb.Extend, ToMilliseconds(lease), string.Empty, cancellationToken);

    /// <summary>
    /// Gets no more records, gives back those that are not settled, and waits until the brokers know what has become of all, for the client's
    /// request timeout at most.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        Volatile.Write(ref _disposed, 1);
        return _receiver.DisposeAsync();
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
        IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "")
    {
        var call = new SettleCall(records, verb, delayMs, Shorten(reason));
        await _receiver.SettleAsync(call).ConfigureAwait(false);
        return call;
    }

    /// <summary>A transaction is about to hold these records' leases.</summary>
    internal void StopExtending(IReadOnlyList<LeasedRecord> records) => _receiver.Leases.BeginSettling(records);

    /// <summary>These records are settled, which makes room for more.</summary>
    internal void Forget(IReadOnlyList<LeasedRecord> records) => _receiver.Forget(records);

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
                $"No broker has said within {_access.Options.RequestTimeout} that {records.Count} records of '{Subscription}' are settled.",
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
