using System.Text;

namespace ClusterLog.Client.Hosting;

/// <summary>Settings of the pool that <see cref="ClusterLogBuilder.AddTransactions"/> registers.</summary>
public sealed record TransactionPoolOptions
{
    // A partition admits no more open transactions.
    private const int ProducersLimit = 1_000;

    // An id has at most 255 bytes. This leaves room for the separators, a random instance name and the number.
    private const int NameBytesMax = 200;

    /// <summary>
    /// The maximum number of open transactions, from 1 to 1,000; default 32. Further callers wait for at most
    /// <see cref="WaitTimeout"/>. Producers are created on demand.
    /// </summary>
    public int ProducersMax { get; init; } = 32;

    /// <summary>
    /// How long a caller waits for a free producer before it gets a transient <c>TooManyRequests</c>; default 30 s.
    /// </summary>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a transaction may stay open; default 30 s. Then it is aborted, and its producer returns to the pool.
    /// This also bounds how long a crashed instance holds up the readers of its partitions.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// This instance's part of the transactional ids; by default random for each start. A name that is unique among the
    /// running instances and survives restarts, such as a StatefulSet pod's, makes every start use the same ids.
    /// </summary>
    public string? InstanceName { get; init; }

    /// <summary>Batching, compression and partitioning. The buffer limit applies to each producer.</summary>
    public ProducerOptions Producer { get; init; } = new();

    internal TransactionalProducerOptions ForProducer() =>
        new() { Timeout = Timeout, CommitInterval = TimeSpan.Zero, Producer = Producer };

    internal void Validate(string idPrefix)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ProducersMax, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ProducersMax, ProducersLimit);
        ArgumentOutOfRangeException.ThrowIfLessThan(WaitTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(WaitTimeout, TimeSpan.FromMilliseconds(int.MaxValue));
        if (Encoding.UTF8.GetByteCount(idPrefix + InstanceName) > NameBytesMax)
        {
            throw new ArgumentException($"The id prefix and InstanceName may have {NameBytesMax} bytes together.");
        }

        ForProducer().Validate();
    }
}
