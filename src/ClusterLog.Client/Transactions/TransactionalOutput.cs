using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Groups;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Transactions;

/// <summary>Commits a handler's output in a transaction from a pool.</summary>
/// <param name="producer">Its transactions must be <see cref="IBorrowedTransaction"/>s.</param>
internal sealed class TransactionalOutput(
    ClusterAccess access, ITransactionalProducer producer, IReadOnlyList<ProducerRecord> records) : HandlerOutput
{
    public override async Task<TransactionOutcome> CommitAsync(HandlerInput? input, CancellationToken cancellationToken)
    {
        for (var failures = 1; ; failures++)
        {
            IBorrowedTransaction? transaction = null;
            try
            {
                transaction = (IBorrowedTransaction)await producer.BeginTransactionAsync(cancellationToken)
                    .ConfigureAwait(false);
                await RunAsync(transaction, input, cancellationToken).ConfigureAwait(false);
                return TransactionOutcome.Committed;
            }
            catch (Exception) when (transaction?.Outcome is TransactionOutcome.Committed or TransactionOutcome.Unknown)
            {
                return transaction.Outcome.GetValueOrDefault();
            }
            catch (Exception error) when (cancellationToken.IsCancellationRequested || IsAboutInput(error))
            {
                return TransactionOutcome.Aborted;
            }
            catch (ClusterLogException error) when (error.IsTransient || error.Code == ErrorCode.ProducerFenced)
            {
                await PauseAsync(failures, error, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static bool IsAboutInput(Exception error) =>
        error is ClusterLogException { Code: ErrorCode.LeaseLost or ErrorCode.StaleEpoch or ErrorCode.UnknownMember };

    private async Task RunAsync(
        IBorrowedTransaction transaction, HandlerInput? input, CancellationToken cancellationToken)
    {
        // Disposal waits for a commit that has been sent, so the caller sees the final outcome.
        await using var disposal = transaction.ConfigureAwait(false);
        transaction.Inputs.AreKeptOnAbort = true;
        if (input is AckInput ack)
        {
            transaction.Inputs.Add(ack.Worker, ack.Lease);
        }
        else if (input is OffsetInput offset)
        {
            transaction.Inputs.Add(offset.Consumer, offset.Partition, offset.Next);
        }

        foreach (var record in records)
        {
            await transaction.EnqueueAsync(record, cancellationToken).ConfigureAwait(false);
        }

        for (var failures = 1; ; failures++)
        {
            try
            {
                await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (TransactionException error) when (error.IsOutcomeUnknown && error.IsTransient)
            {
                await PauseAsync(failures, error, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    // The next step notices a cancellation.
    private async Task PauseAsync(int failures, ClusterLogException error, CancellationToken cancellationToken)
    {
        ProducingLog.TransactionRetried(access.Logger, error.Message);
        await access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
