using ClusterLog.Client.Groups;

namespace ClusterLog.Client.Transactions;

/// <summary>Feeds a group's records into transactions. Records stay open until theirs ends, so a rebalance waits for the commit.</summary>
internal sealed class GroupTransform(
    TransactionalProducer producer, GroupConsumer consumer, Func<ConsumedRecord, Transaction, CancellationToken, Task> handler) : TransformLoop(producer)
{
    private readonly ProcessingSlot _slot = consumer.AddSlot();

    protected override async ValueTask WaitAsync(CancellationToken cancellationToken) =>
        ObjectDisposedException.ThrowIf(!await consumer.Reader.WaitAsync(cancellationToken).ConfigureAwait(false), consumer);

    protected override async ValueTask<bool> HandleAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        await consumer.Calls.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var (cursor, record) = (consumer.Reader.Cursor, consumer.Reader.Take());
            if (consumer.Partitions.Find(cursor.Id) is { } partition && partition.TryHandOut(cursor, record.Offset.Value, isStarted: true) is not null)
            {
                transaction.Inputs.Add(consumer, partition, record.Offset.Value + 1);
                _slot.Begin(partition, record.Offset.Value);
                await handler(record, transaction, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException) when (transaction.Enlistment.Failure is not null)
        {
            // The commit reports it.
        }
        finally
        {
            _slot.End();
            consumer.Calls.Exit();
        }

        return true;
    }
}
