using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Transactions;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Records, queue acks and group offsets that take effect together or not at all. If any of them fails, the transaction cannot commit.
/// Made by <see cref="TransactionalProducer.BeginTransactionAsync"/>. Disposing it without a commit aborts it. Thread safe.
/// </summary>
public sealed class Transaction : ITransaction, IFailableTransaction
{
    private readonly Lock _gate = new();
    private readonly List<Task> _waitingForRoom = [];
    private readonly Producer _producer;
    private readonly TransactionEnding _ending;
    private Task? _attempt;

    internal Transaction(Producer producer, TransactionSession session, Enlistment enlistment)
    {
        (_producer, Enlistment) = (producer, enlistment);
        Inputs = new TransactionInputs(producer.Access, enlistment);
        _ending = new TransactionEnding(producer, session, enlistment, Inputs);
    }

    /// <summary>The transaction's outcome; null until a commit or abort has finished.</summary>
    public TransactionOutcome? Outcome => _ending.Outcome;

    internal Enlistment Enlistment { get; }

    internal TransactionInputs Inputs { get; }

    /// <summary>Buffers a record, like <see cref="Producer.EnqueueAsync"/>. The commit waits for its delivery.</summary>
    /// <exception cref="InvalidOperationException">The transaction is ending or has ended.</exception>
    /// <exception cref="ClusterLogException">The record is too large, or its topic or partition does not exist.</exception>
    public ValueTask EnqueueAsync(ProducerRecord record, CancellationToken cancellationToken = default) => AcceptAsync(record, null, cancellationToken);

    /// <summary>Sends a record and completes when it is stored. Consumers see it only after the commit.</summary>
    /// <exception cref="ClusterLogException">The record failed, so the transaction cannot commit.</exception>
    public async Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default)
    {
        var delivery = new TaskCompletionSource<DeliveryReport>(TaskCreationOptions.RunContinuationsAsynchronously);
        await AcceptAsync(record, delivery, cancellationToken).ConfigureAwait(false);
        return await delivery.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Acks a leased record if the transaction commits, and releases it otherwise. A lease that is lost before the commit aborts the transaction.</summary>
    public void Ack(Worker worker, LeasedRecord record)
    {
        ArgumentNullException.ThrowIfNull(worker);
        lock (_gate)
        {
            ThrowIfEnded();
            Inputs.Add(worker, record);
        }
    }

    /// <summary>
    /// Commits the group's offset past this record if the transaction commits. Otherwise the consumer reads the partition's uncommitted records again,
    /// so call this before processing the record. A partition that is lost before the commit aborts the transaction.
    /// </summary>
    /// <exception cref="ArgumentException">The consumer's commit mode is not <see cref="CommitMode.Manual"/>.</exception>
    public void CommitOffset(GroupConsumer consumer, ConsumedRecord record)
    {
        ArgumentNullException.ThrowIfNull(consumer);
        if (consumer.Options.CommitMode != CommitMode.Manual)
        {
            throw new ArgumentException("The consumer needs CommitMode.Manual, or it commits offsets outside the transaction.", nameof(consumer));
        }

        lock (_gate)
        {
            ThrowIfEnded();
            Inputs.Add(consumer, record);
        }
    }

    /// <summary>
    /// Delivers all buffered records and commits. Calling it again, even after disposal, reports the same outcome, or
    /// queries the coordinator again if the outcome is unknown.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, but not the commit. Call again to get the outcome.</param>
    /// <exception cref="TransactionException">The transaction is aborted, the producer is fenced, or the outcome is unknown.</exception>
    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        Task attempt;
        lock (_gate)
        {
            attempt = _attempt = _attempt is null ? _ending.CommitAsync(Task.WhenAll(_waitingForRoom))
                : _attempt.IsCompleted && Outcome == TransactionOutcome.Unknown ? _ending.RequestCommitAsync()
                : _attempt;
        }

        await attempt.WaitAsync(cancellationToken).ConfigureAwait(false);
        _ending.ThrowUnlessCommitted();
    }

    /// <summary>
    /// Aborts the transaction, discarding its records, acks and offsets. Succeeds even if the coordinator is
    /// unreachable; the next transaction or the timeout then aborts it on the coordinator.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, but not the abort.</param>
    /// <exception cref="InvalidOperationException">The transaction is committed, or may be.</exception>
    public async Task AbortAsync(CancellationToken cancellationToken = default)
    {
        await EndAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (Outcome is TransactionOutcome.Committed or TransactionOutcome.Unknown)
        {
            throw new InvalidOperationException($"The transaction cannot be aborted after CommitAsync. Its outcome is {Outcome}.");
        }
    }

    /// <summary>Aborts the transaction, unless its commit has been sent.</summary>
    public ValueTask DisposeAsync() => new(EndAsync());

    void IFailableTransaction.Fail(Exception error) => _ending.Cancel(error);

    /// <summary>Delivers the buffered records. False if the transaction has failed.</summary>
    internal async Task<bool> TryFlushAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(_producer.FlushAsync(Enlistment.Failed)).WaitAsync(cancellationToken).ConfigureAwait(false);
        return Enlistment.Failure is null;
    }

    /// <summary>For gateways: the commit deletes all records before this one of the transaction.</summary>
    internal Task TrimBeforeAsync(DeliveryReport first, CancellationToken cancellationToken)
    {
        var (access, partition) = (_producer.Access, first.Partition);
        var request = new TrimPartitionRequest(
            partition.Topic, partition.Partition, access.BrokerTimeoutMs, first.Offset.Value)
        {
            Transaction = Enlistment.Ref,
        };
        return access.AskLeaderAsync<TrimPartitionRequest, TrimPartitionResponse>(
            partition, request, cancellationToken);
    }

    internal void ThrowIfUnknown()
    {
        if (Outcome == TransactionOutcome.Unknown)
        {
            _ending.ThrowUnlessCommitted();
        }
    }

    private Task EndAsync()
    {
        lock (_gate)
        {
            _ending.Cancel();
            return _attempt ??= _ending.AbortAsync();
        }
    }

    // Under the lock, so that no record slips past the commit's flush into the next transaction.
    private ValueTask AcceptAsync(in ProducerRecord record, object? handler, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            ThrowIfEnded();
            try
            {
                var accepting = _producer.AcceptAsync(record, handler, cancellationToken);
                if (accepting.IsCompletedSuccessfully)
                {
                    return accepting;
                }

                _waitingForRoom.Add(WatchAsync(accepting));
                return new(_waitingForRoom[^1]);
            }
            catch (Exception error)
            {
                Enlistment.Fail(error);
                throw;
            }
        }
    }

    private async Task WatchAsync(ValueTask accepting)
    {
        try
        {
            await accepting.ConfigureAwait(false);
        }
        catch (Exception error)
        {
            Enlistment.Fail(error);
            throw;
        }
    }

    private void ThrowIfEnded()
    {
        if (_attempt is not null)
        {
            throw new InvalidOperationException("The transaction has ended. Begin a new one.");
        }
    }
}
