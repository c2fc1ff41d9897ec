using System.Collections.Concurrent;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// Sends records in batches. Thread safe; records are written to each partition in call order. Created by
/// <see cref="ClusterLogClient.CreateProducer"/>.
/// </summary>
public sealed partial class Producer : IProducer
{
    private readonly ConcurrentDictionary<string, TopicProducer> _topics = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ProducerCounters _counters = new();
    private readonly UnheardFailures _unheard;
    private readonly ClusterAccess _access;
    private readonly ProducerIdentitySource _identities;
    private readonly BufferBudget _budget;
    private readonly WaitingRecords _waiting;
    private readonly TopicLookups _lookups;
    private readonly SenderLoop _loop;
    private readonly Task _serving;
    private TopicProducer? _lastTopic;
    private bool _isShortOfRoom;
    private int _disposed;

    internal Producer(ClusterAccess access, ProducerOptions options)
    {
        _access = access;
        Options = options;
        _unheard = new UnheardFailures(access.Logger);
        _identities = new ProducerIdentitySource(access, options.Name);
        _budget = new BufferBudget(options.BufferBytesMax);
        var budget = _budget;
        ClientMeter.Add(budget, () => budget.Used);
        _loop = new SenderLoop(access, options.DeliveryTimeout, isOutcomeUnknown => new ClusterLogException(
            ErrorCode.ShuttingDown, "The producer was disposed before the record was delivered.")
        {
            IsTransient = false,
            IsOutcomeUnknown = isOutcomeUnknown,
        });
        _lookups = new TopicLookups(access, _budget.Released.Set);
        _waiting = new WaitingRecords(options.WaitingRecordsMax, _budget.Released, access.Time, PutWaiting, CloseOpenBatches);
        _serving = Task.Run(() => _waiting.RunAsync(_stopping.Token));
    }

    /// <summary>The producer's options.</summary>
    public ProducerOptions Options { get; }

    internal ClusterAccess Access => _access;

    /// <summary>
    /// Adds a record to the buffer, and completes when it is buffered: immediately, unless the buffer is full or the
    /// topic's metadata is not loaded yet. Cancellation has no effect after that. With zero linger, a record that is
    /// the producer's only pending one is also compressed and written to the socket during the call.
    /// </summary>
    /// <param name="record">The record. Its memory may be reused once the call completes.</param>
    /// <param name="onDelivery">
    /// Called once with the delivery result, on a client thread that it must not block. Not called if this call itself
    /// fails. Without a callback, a failure is logged and thrown by the next <see cref="FlushAsync"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for buffer space.</param>
    /// <exception cref="ClusterLogException">The record is too large, or its topic or partition does not exist.</exception>
    public ValueTask EnqueueAsync(
        ProducerRecord record, Action<DeliveryReport>? onDelivery = null, CancellationToken cancellationToken = default) =>
        AcceptAsync(record, onDelivery, cancellationToken);

    /// <summary>
    /// Sends a record and completes when it is delivered. Throws <see cref="ClusterLogException"/> if delivery fails.
    /// Cancellation only ends the wait: a record that is already buffered is still sent.
    /// </summary>
    public async Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default)
    {
        var delivery = new TaskCompletionSource<DeliveryReport>(TaskCreationOptions.RunContinuationsAsynchronously);
        await AcceptAsync(record, delivery, cancellationToken).ConfigureAwait(false);
        return await delivery.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Sends buffered records without lingering, and completes when all records from earlier calls have been delivered
    /// or have failed.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait; the records are still sent.</param>
    /// <exception cref="ClusterLogException">
    /// A record enqueued without a callback has failed. The first such failure since the last flush is thrown once,
    /// after all other buffered records have been delivered or have failed.
    /// </exception>
    public async Task FlushAsync(CancellationToken cancellationToken = default)
    {
        await SettleAsync(cancellationToken).ConfigureAwait(false);
        _unheard.ThrowFirst();
    }

    /// <summary>Returns a snapshot of the producer's counters.</summary>
    public ProducerStatistics GetStatistics() => _counters.Read(_budget.Used);

    /// <summary>
    /// Flushes the buffer for at most the client's request timeout, fails any undelivered records and closes the
    /// producer. Does not throw delivery failures; those without a callback are logged.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        using (var limit = new CancellationTokenSource(_access.Options.RequestTimeout, _access.Time))
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _access.Stopping, _identities.Transaction?.Failed ?? default))
        {
            try
            {
                await SettleAsync(either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // What is left is failed below.
            }
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(false);
        await _lookups.SettleAsync().ConfigureAwait(false);
        await _loop.DisposeAsync().ConfigureAwait(false);
        await _identities.SettleAsync().ConfigureAwait(false);
        ClientMeter.Remove(_budget);
        _stopping.Dispose();
    }

    internal static Producer Create(ClusterAccess access, ProducerOptions? options)
    {
        options ??= new ProducerOptions();
        options.Validate();
        return new Producer(access, options.Copy());
    }

    /// <summary>Sends all later records in this transaction. All earlier ones must have been delivered.</summary>
    internal void Join(Enlistment transaction) => _identities.Transaction = transaction;

    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        await _waiting.WhenDrainedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        long moves;
        do
        {
            // When a topic has grown, a batch can also end by handing its records to other batches.
            moves = _counters.Moves;
            await Task.WhenAll(CloseBatches()).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        while (moves != _counters.Moves);
    }

    /// <returns>The tasks of all unsettled batches.</returns>
    private List<Task> CloseBatches()
    {
        var batches = new List<Task>();
        foreach (var topic in _topics.Values)
        {
            foreach (var sender in topic.Senders)
            {
                sender.Accumulator.CloseOpenBatch();
                sender.Accumulator.CollectUnsettled(batches);
            }
        }

        return batches;
    }
}
