using ClusterLog.Client.Producing;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Transactions;

/// <summary>Commits or aborts one transaction, one attempt at a time. Attempts report through <see cref="Outcome"/>.</summary>
internal sealed class TransactionEnding(Producer producer, TransactionSession session, Enlistment enlistment, TransactionInputs inputs)
{
    private readonly Lock _gate = new();
    private volatile Result? _result;
    private bool _isCommitSent;

    public TransactionOutcome? Outcome => _result?.Outcome;

    public void ThrowUnlessCommitted()
    {
        if (_result is (not TransactionOutcome.Committed and var outcome, var cause))
        {
            throw new TransactionException(session.Coordinator.Id, outcome, cause);
        }
    }

    /// <summary>Prevents the commit, unless it has been sent.</summary>
    public void Cancel(Exception? reason = null)
    {
        lock (_gate)
        {
            if (!_isCommitSent)
            {
                enlistment.Fail(reason ?? new ClusterLogException(
                    ErrorCode.TransactionNotOpen, "The application aborted the transaction."));
            }
        }
    }

    /// <param name="accepted">Completes when all records are in the buffer.</param>
    public async Task CommitAsync(Task accepted)
    {
        try
        {
            await accepted.WaitAsync(enlistment.Failed).ConfigureAwait(false);
            await producer.FlushAsync(enlistment.Failed).ConfigureAwait(false);
            await enlistment.SettleAsync().ConfigureAwait(false);
            await inputs.SendAsync(enlistment.Failed).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            enlistment.Fail(error);
        }

        lock (_gate)
        {
            _isCommitSent = enlistment.Failure is null;
        }

        await (_isCommitSent ? RequestCommitAsync() : AbortAsync()).ConfigureAwait(false);
    }

    public async Task RequestCommitAsync()
    {
        try
        {
            if (enlistment.Identity is not { } identity
                || await session.CommitAsync(identity, enlistment.Blocks).ConfigureAwait(false))
            {
                inputs.OnCommitted();
                _result = new(TransactionOutcome.Committed, null);
                return;
            }

            enlistment.Fail(new ClusterLogException(ErrorCode.TransactionNotOpen, "It timed out, or an operator aborted it."));
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.ProducerFenced or ErrorCode.UnknownTransaction && !error.IsOutcomeUnknown && _result is null)
        {
            // The only attempt was rejected.
            enlistment.Fail(error);
        }
        catch (Exception error)
        {
            _result = new(TransactionOutcome.Unknown, error as ClusterLogException ?? new ClusterLogException(error.Message, error) { IsTransient = false });
            return;
        }

        await AbortAsync().ConfigureAwait(false);
    }

    /// <summary>Requires a failure. Discards the producer with its buffer and sequences; the next transaction gets a new one.</summary>
    public async Task AbortAsync()
    {
        await producer.DisposeAsync().ConfigureAwait(false);
        await enlistment.SettleAsync().ConfigureAwait(false);
        try
        {
            if (enlistment.Identity is { } identity && session.IsCurrent(identity))
            {
                await session.AbortAsync(identity, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is ClusterLogException or ObjectDisposedException)
        {
            // Only this producer could commit it, so the outcome is certain.
        }

        ProducingLog.TransactionAborted(producer.Access.Logger, session.Coordinator.Id, enlistment.Failure!.Message);
        await inputs.OnAbortedAsync().ConfigureAwait(false);
        _result = new(session.IsFenced ? TransactionOutcome.Fenced : TransactionOutcome.Aborted, enlistment.Failure);
    }

    private sealed record Result(TransactionOutcome Outcome, ClusterLogException? Cause);
}
