using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>Settings of a <see cref="TransactionalProducer"/>.</summary>
public sealed record TransactionalProducerOptions
{
    /// <summary>
    /// How long a transaction may stay open before the cluster aborts it. Readers of its partitions wait meanwhile.
    /// From 1 ms to the brokers' <c>Limits.TransactionTimeoutMax</c>, which is 1 h unless set. Default 1 min.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long <see cref="TransactionalProducer.ConsumeAsync"/> and <see cref="TransactionalProducer.WorkAsync"/> add inputs to a transaction
    /// before they commit it. Less than <see cref="Timeout"/>; zero commits each input alone. Default 100 ms.
    /// </summary>
    public TimeSpan CommitInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Batching, compression and partitioning. Must be idempotent, with <see cref="Acks.All"/>.</summary>
    public ProducerOptions Producer { get; init; } = new();

    /// <summary>How long a chained transaction is kept for the application. Only tests change it.</summary>
    internal TimeSpan ChainWindow { get; init; } = TimeSpan.FromMilliseconds(EndTransactionRequest.ChainWindowMs);

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Timeout, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Timeout, TimeSpan.FromMilliseconds(int.MaxValue));
        ArgumentOutOfRangeException.ThrowIfLessThan(CommitInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(CommitInterval, Timeout);
        ArgumentNullException.ThrowIfNull(Producer);
        Producer.Validate();
        if (Producer is not { Idempotent: true, Acks: Acks.All })
        {
            throw new ArgumentException("A transactional producer must be idempotent, with Acks.All.");
        }
    }
}
