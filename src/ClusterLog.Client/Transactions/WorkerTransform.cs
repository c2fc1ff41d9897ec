using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Transactions;

/// <summary>Feeds a subscription's records into transactions.</summary>
internal sealed class WorkerTransform(
    TransactionalProducer producer, Worker worker, Func<LeasedRecord, Transaction, CancellationToken, Task> handler) : TransformLoop(producer)
{
    private HeldLease? _next;

    protected override async ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _next ??= (await worker.TakeAsync(1, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false))[0];

    protected override async ValueTask<bool> HandleAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        (var record, _next) = (_next!.Record, null);
        try
        {
            await handler(record, transaction, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (transaction.Enlistment.Failure is not null && error.Code != ErrorCode.RecordTooLarge)
        {
            // Not this record's fault. The commit reports it.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            QueuesLog.HandlerFailed(Access.Logger, error, worker.Subscription, record.Record.Partition, record.Record.Offset.Value, record.Failures);
            var (verb, delayMs) = worker.Options.ShouldRetry(error) ? (SettleVerb.Fail, -1) : (SettleVerb.Reject, 0);
            await worker.SettleAsync([record], verb, delayMs, $"{error.GetType().Name}: {error.Message}").WaitAsync(cancellationToken).ConfigureAwait(false);
            return false;
        }

        transaction.Ack(worker, record);
        return true;
    }
}
