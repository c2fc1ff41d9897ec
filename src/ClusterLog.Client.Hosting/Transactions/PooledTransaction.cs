using ClusterLog.Client.Metadata;
using ClusterLog.Client.Transactions;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Hosting.Transactions;

/// <summary>
/// A transaction on a borrowed producer, which it returns exactly once, after it has ended. An ended
/// <see cref="Transaction"/> rejects records, so a late call cannot reach the next borrower's transaction.
/// </summary>
internal sealed class PooledTransaction : IBorrowedTransaction, IFailableTransaction
{
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Transaction _inner;
    private readonly Task _returned;

    public PooledTransaction(
        Transaction inner,
        string id,
        ClusterAccess access,
        TimeSpan timeout,
        Action returnProducer,
        CancellationToken stopping)
    {
        _inner = inner;
        _returned = ReturnAsync(WaitForEndAsync(id, access, timeout, stopping), returnProducer);
    }

    public TransactionOutcome? Outcome => _inner.Outcome;

    public TransactionInputs Inputs => _inner.Inputs;

    public ValueTask EnqueueAsync(ProducerRecord record, CancellationToken cancellationToken = default) =>
        _inner.EnqueueAsync(record, cancellationToken);

    public Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default) =>
        _inner.ProduceAsync(record, cancellationToken);

    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        // Buffering ignores the token, so this may be the first call that can notice a cancelled request.
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            await _inner.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // While the outcome is open or unknown, the caller keeps the producer so that it can ask again.
            if (Outcome is not (null or TransactionOutcome.Unknown))
            {
                await DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    public async Task AbortAsync(CancellationToken cancellationToken = default)
    {
        await _inner.AbortAsync(cancellationToken).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
    }

    public void Fail(Exception error) => ((IFailableTransaction)_inner).Fail(error);

    public async ValueTask DisposeAsync()
    {
        var ending = _inner.DisposeAsync();
        _finished.TrySetResult();
        await ending.ConfigureAwait(false);
        await _returned.ConfigureAwait(false);
    }

    private async Task WaitForEndAsync(string id, ClusterAccess access, TimeSpan timeout, CancellationToken stopping)
    {
        try
        {
            await _finished.Task.WaitAsync(timeout, access.Time, stopping).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            HostingLog.TransactionAbandoned(access.Logger, id, timeout);
            Fail(new ClusterLogException(ErrorCode.TransactionNotOpen, $"It was open for more than {timeout}."));
        }
        catch (OperationCanceledException)
        {
            Fail(new ClusterLogException(ErrorCode.ShuttingDown, "The application is stopping."));
        }
    }

    private async Task ReturnAsync(Task ended, Action returnProducer)
    {
        try
        {
            await ended.ConfigureAwait(false);
            await _inner.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            returnProducer();
        }
    }
}
