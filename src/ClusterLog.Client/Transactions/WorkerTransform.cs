using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Transactions;

/// <summary>
/// Feeds a subscription's records into transactions. If an output is rejected, the transaction's inputs become suspects. A suspect's output
/// is delivered by itself, so that only the offender is failed.
/// </summary>
internal sealed class WorkerTransform(
    TransactionalProducer producer, Worker worker, Func<LeasedRecord, Transaction, CancellationToken, Task> handler) : TransformLoop(producer)
{
    private const int SuspectsMax = 10_000;

    private readonly HashSet<(TopicPartition, Offset)> _suspects = [];
    private HeldLease? _next;

    protected override async ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _next ??= (await worker.TakeAsync(1, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false))[0];

    protected override async ValueTask<bool> HandleAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        (var record, _next) = (_next!.Record, null);
        var isAlone = _suspects.Contains(KeyOf(record)) && await transaction.TryFlushAsync(cancellationToken).ConfigureAwait(false);
        Exception? fault = null;
        try
        {
            await handler(record, transaction, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The transaction's own failure may be another record's fault.
            fault = error is ClusterLogException && transaction.Enlistment.Failure is not null ? null : error;
        }

        if (fault is null && isAlone && !await transaction.TryFlushAsync(cancellationToken).ConfigureAwait(false) && IsAboutOutput(transaction.Enlistment.Failure!))
        {
            fault = transaction.Enlistment.Failure;
        }

        if (fault is null)
        {
            transaction.Ack(worker, record);
            return true;
        }

        var (partition, offset) = KeyOf(record);
        QueuesLog.HandlerFailed(
            Access.Logger, FailureText.Printable(fault), worker.Subscription, partition, offset.Value, record.Failures);
        var (verb, delayMs) = worker.Options.ShouldRetry(fault) ? (SettleVerb.Fail, -1) : (SettleVerb.Reject, 0);
        await worker.SettleAsync([record], verb, delayMs, FailureText.LineOf(fault))
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        return false;
    }

    protected override bool TryRecover(Transaction transaction, TransactionException error)
    {
        if (_suspects.Count > SuspectsMax)
        {
            _suspects.Clear();
        }

        _suspects.UnionWith(transaction.Inputs.Acks.Select(KeyOf));
        return IsAboutOutput(error);
    }

    private static (TopicPartition, Offset) KeyOf(LeasedRecord lease) => (lease.Record.Partition, lease.Record.Offset);

    private static bool IsAboutOutput(ClusterLogException error) => error.Code is ErrorCode.KeyRequired or ErrorCode.InvalidBatch
        or ErrorCode.SchemaViolation
        or ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge or ErrorCode.UnknownPartition or ErrorCode.UnknownTopic or ErrorCode.InvalidTopicName;
}
