using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;

namespace ClusterLog.Client.Transactions;

/// <summary>The consume-transform-produce loop: fills a transaction for one commit interval, commits it, and carries on after transient failures.</summary>
internal abstract class TransformLoop(TransactionalProducer producer)
{
    protected ClusterAccess Access => producer.Access;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (var failures = 0; !cancellationToken.IsCancellationRequested;)
            {
                if (await TryTransactAsync(cancellationToken).ConfigureAwait(false) is not { } failure)
                {
                    failures = 0;
                    continue;
                }

                ProducingLog.TransactionRetried(Access.Logger, failure.Message);
                await Access.Backoff.DelayAsync(++failures, failure.RetryAfter, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // An orderly end. The open transaction has been aborted.
        }
    }

    /// <summary>Waits for an input. Cancelling loses none.</summary>
    protected abstract ValueTask WaitAsync(CancellationToken cancellationToken);

    /// <summary>Adds that input and its output to the transaction. False if the transaction must be aborted.</summary>
    protected abstract ValueTask<bool> HandleAsync(Transaction transaction, CancellationToken cancellationToken);

    /// <summary>Whether the loop can go on after an abort that a plain retry would repeat.</summary>
    protected virtual bool TryRecover(Transaction transaction, TransactionException error) => false;

    /// <summary>Returns the failure if it is transient. Failures of the input source and the handler are thrown.</summary>
    private async Task<ClusterLogException?> TryTransactAsync(CancellationToken cancellationToken)
    {
        Transaction transaction;
        try
        {
            transaction = await producer.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            return error;
        }

        await using var aborting = transaction.ConfigureAwait(false);
        if (!await FillAsync(transaction, cancellationToken).ConfigureAwait(false))
        {
            return null;
        }

        transaction.Inputs.AdvanceOffsets();
        return await CommitAsync(transaction, cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> FillAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        await WaitAsync(cancellationToken).ConfigureAwait(false);
        using var interval = new CancellationTokenSource(producer.Options.CommitInterval, Access.Time);
        using var filling = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, transaction.Enlistment.Failed, cancellationToken);
        while (await HandleAsync(transaction, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                filling.Token.ThrowIfCancellationRequested();
                await WaitAsync(filling.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (filling.IsCancellationRequested)
            {
                return true;
            }
        }

        return false;
    }

    private async Task<ClusterLogException?> CommitAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        // Once cancelled, a commit that is under way gets one more request timeout.
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, Access.Time);
        using var stopping = cancellationToken.Register(() => grace.CancelAfter(Access.Options.RequestTimeout));
        for (var failures = 1; ; failures++)
        {
            try
            {
                await transaction.CommitAsync(grace.Token).ConfigureAwait(false);
                return null;
            }
            catch (OperationCanceledException)
            {
                await transaction.DisposeAsync().ConfigureAwait(false);
                transaction.ThrowIfUnknown();
                throw;
            }
            catch (TransactionException error) when (error.Outcome == TransactionOutcome.Aborted && (error.IsTransient || TryRecover(transaction, error)))
            {
                return error;
            }
            catch (TransactionException error) when (error.IsTransient && !cancellationToken.IsCancellationRequested)
            {
                ProducingLog.TransactionRetried(Access.Logger, error.Message);
                await Access.Backoff.DelayAsync(failures, error.RetryAfter, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }
}
