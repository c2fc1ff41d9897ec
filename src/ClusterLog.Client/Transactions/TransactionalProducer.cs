using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Transactions;

namespace ClusterLog.Client;

/// <summary>
/// Runs transactions sequentially under one transactional id. Its first transaction fences the id's previous producer.
/// Created by <see cref="ClusterLogClient.CreateTransactionalProducer"/>. Does not support concurrent calls.
/// </summary>
public sealed class TransactionalProducer : ITransactionalProducer, IAsyncDisposable
{
    private readonly TransactionSession _session;
    private Producer? _producer;
    private Transaction? _last;
    private int _isBeginning;
    private volatile bool _isDisposed;

    internal TransactionalProducer(ClusterAccess access, string transactionalId, TransactionalProducerOptions options)
    {
        (Access, Options) = (access, options);
        _session = new TransactionSession(access, transactionalId, options);
    }

    /// <summary>The producer's options.</summary>
    public TransactionalProducerOptions Options { get; }

    internal ClusterAccess Access { get; }

    /// <summary>Begins a transaction. Its timeout starts with its first record, ack or offset.</summary>
    /// <exception cref="InvalidOperationException">The previous transaction is open, or its outcome is unknown.</exception>
    /// <exception cref="TransactionException">The producer is fenced.</exception>
    /// <exception cref="ClusterLogException">The coordinator cannot be reached or rejects the id. The call can be repeated.</exception>
    public async Task<Transaction> BeginTransactionAsync(CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _isBeginning, 1) != 0)
        {
            throw new InvalidOperationException("A transactional producer runs one transaction at a time.");
        }

        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            await FinishLastAsync(cancellationToken).ConfigureAwait(false);
            await _session.InitializeAsync(cancellationToken).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _producer = _last?.Outcome == TransactionOutcome.Committed
                ? _producer!
                : Producer.Create(Access, Options.Producer);
            var enlistment = new Enlistment(Access, _session.Coordinator, _session.StartAsync);
            _producer.Join(enlistment);
            return _last = new Transaction(_producer, _session, enlistment);
        }
        finally
        {
            Volatile.Write(ref _isBeginning, 0);
        }
    }

    /// <summary>
    /// Joins a group and calls a handler for one record after the other. The handler's output and the group's offsets commit together, so each
    /// record takes effect exactly once. After an abort the handler gets the same records again.
    /// </summary>
    /// <param name="group">The group and its topics. Its commit mode and interval are ignored.</param>
    /// <param name="handler">Adds output to the transaction, and does not end it. If it throws, the transaction aborts and this call throws.</param>
    /// <param name="cancellationToken">
    /// Stops processing. The call completes normally unless a transaction's outcome is unknown.
    /// </param>
    /// <exception cref="ClusterLogException">The producer is fenced, or another failure is permanent.</exception>
    public async Task ConsumeAsync(
        GroupConsumerOptions group, Func<ConsumedRecord, Transaction, CancellationToken, Task> handler, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(handler);
        if (group.ProcessedIds is not null)
        {
            throw new ArgumentException("ProcessedIds cannot take part in a transaction.", nameof(group));
        }

        var commitsStart = group.WhenNotCommitted == OffsetResetPolicy.Latest;
        var consumer = GroupConsumer.Join(
            Access, group with { CommitMode = CommitMode.Manual, CommitsStart = commitsStart });
        await using var leaving = consumer.ConfigureAwait(false);
        await new GroupTransform(this, consumer, handler).RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Calls a handler for a subscription's records, one after the other. The handler's output and the acks commit together, so each record
    /// takes effect exactly once. After an abort the records are released.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="handler">Adds output to the transaction, and does not end it. If it throws, the transaction aborts and the record is retried or dead-lettered.</param>
    /// <param name="options">The worker's settings. Of those about handlers, only <see cref="WorkerOptions.ShouldRetry"/> applies.</param>
    /// <param name="cancellationToken">
    /// Stops processing. The call completes normally unless a transaction's outcome is unknown.
    /// </param>
    /// <exception cref="ClusterLogException">The producer is fenced, or another failure is permanent.</exception>
    public async Task WorkAsync(
        string subscription, Func<LeasedRecord, Transaction, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        options ??= new WorkerOptions();

        // Prefetching also rejects a lease of zero, with which no ack could commit.
        var prefetching = options with { Prefetch = Math.Max(1, options.Prefetch) };
        var worker = Worker.Open(Access, subscription, prefetching, aheadPerWorker: 0);
        await using var closing = worker.ConfigureAwait(false);
        await new WorkerTransform(this, worker, handler).RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Aborts the open transaction, if there is one.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (_last is not null)
        {
            await _last.DisposeAsync().ConfigureAwait(false);
            await _producer!.DisposeAsync().ConfigureAwait(false);
        }

        await _session.DisposeAsync().ConfigureAwait(false);
    }

    async Task<ITransaction> ITransactionalProducer.BeginTransactionAsync(CancellationToken cancellationToken) =>
        await BeginTransactionAsync(cancellationToken).ConfigureAwait(false);

    private async Task FinishLastAsync(CancellationToken cancellationToken)
    {
        if (_last is { Outcome: null or TransactionOutcome.Unknown } && !_session.IsFenced)
        {
            throw new InvalidOperationException(_last.Outcome is null
                ? "The previous transaction is still open. Commit, abort or dispose it."
                : "The outcome of the previous transaction is unknown. Call its CommitAsync again.");
        }

        if (_last?.Enlistment.Identity is { } identity && _session.IsCurrent(identity))
        {
            try
            {
                // Its abort did not reach the coordinator.
                await _session.AbortAsync(identity, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException) when (!_session.IsCurrent(identity))
            {
                // The id is fenced or has expired, which the session handles next.
            }
        }
    }
}
