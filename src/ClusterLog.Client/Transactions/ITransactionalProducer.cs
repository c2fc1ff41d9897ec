namespace ClusterLog.Client.Abstractions;

/// <summary>
/// Begins transactions; replace it with a mock in tests. A <see cref="TransactionalProducer"/> runs one at a time. The
/// pool that ClusterLog.Client.Hosting registers with <c>AddTransactions</c> serves concurrent callers.
/// </summary>
public interface ITransactionalProducer
{
    /// <summary>Begins a transaction, which the caller must dispose.</summary>
    /// <exception cref="ClusterLogException">
    /// The coordinator cannot be reached or rejects the transactional id, or a pool has no free producer in time.
    /// </exception>
    Task<ITransaction> BeginTransactionAsync(CancellationToken cancellationToken = default);
}
