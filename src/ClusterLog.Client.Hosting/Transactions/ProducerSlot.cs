namespace ClusterLog.Client.Hosting.Transactions;

/// <summary>One of a pool's producers, replaced when it cannot continue. One caller at a time.</summary>
/// <param name="privateId">An id that no other process has, to use once <paramref name="id"/> is taken over.</param>
internal sealed class ProducerSlot(
    ClusterLogClient client, TransactionalProducerOptions options, string id, string privateId) : IAsyncDisposable
{
    private TransactionalProducer? _producer;
    private Transaction? _last;

    public string Id { get; private set; } = id;

    /// <summary>Requires that the previous transaction has been disposed.</summary>
    public async Task<Transaction> BeginAsync(CancellationToken cancellationToken)
    {
        if (_last?.Outcome == TransactionOutcome.Unknown)
        {
            // The successor's initialization makes the coordinator finish that transaction, one way or the other.
            await DisposeAsync().ConfigureAwait(false);
        }

        try
        {
            return await BeginOnceAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (TransactionException error) when (error.Outcome == TransactionOutcome.Fenced)
        {
            // Taking the id back would make two instances with the same name fence each other forever.
            HostingLog.ProducerFenced(client.Access.Logger, Id, privateId);
            Id = privateId;
            await DisposeAsync().ConfigureAwait(false);
            return await BeginOnceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Disposes the current producer. The next transaction creates another.</summary>
    public ValueTask DisposeAsync()
    {
        var producer = _producer;
        (_producer, _last) = (null, null);
        return producer?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private async Task<Transaction> BeginOnceAsync(CancellationToken cancellationToken)
    {
        _producer ??= client.CreateTransactionalProducer(Id, options);
        return _last = await _producer.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
    }
}
