namespace ClusterLog.Client.Abstractions;

/// <summary>
/// Records that take effect together or not at all. Disposing it without a commit aborts it. Implemented by
/// <see cref="Transaction"/>; replace it with a mock in tests. <see cref="TypedTransactions"/> adds typed overloads.
/// </summary>
public interface ITransaction : IAsyncDisposable
{
    /// <inheritdoc cref="Transaction.Outcome"/>
    TransactionOutcome? Outcome { get; }

    /// <inheritdoc cref="Transaction.EnqueueAsync"/>
    ValueTask EnqueueAsync(ProducerRecord record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Transaction.ProduceAsync"/>
    Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Transaction.CommitAsync"/>
    Task CommitAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Transaction.AbortAsync"/>
    Task AbortAsync(CancellationToken cancellationToken = default);
}
