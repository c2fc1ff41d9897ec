using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The producers that a partition remembers, from its committed batches. Bounded: beyond
/// <see cref="ProducersMax"/> the one whose last batch lies furthest back in the log is forgotten, on every replica at
/// the same entry.
/// </summary>
internal sealed class ProducerTable
{
    /// <summary>Most producers remembered per partition.</summary>
    public const int ProducersMax = 10_000;

    /// <summary>The most producers whose large batches are remembered. This bounds them to about 0.5 MB per partition.</summary>
    public const int LargeProducersMax = 1_000;

    private readonly Dictionary<long, LinkedListNode<ProducerState>> _producers = [];
    private readonly LinkedList<ProducerState> _byLastBatch = new();
    private int _largeProducers;

    public ProducerTable(int producersMax = ProducersMax)
    {
        Capacity = producersMax;
    }

    public int Count => _producers.Count;

    /// <summary>The same on every replica.</summary>
    public int Capacity { get; set; }

    /// <summary>Whether a producer may have been evicted. Once true, it stays true.</summary>
    public bool MayHaveEvicted => TracksResumed || Count >= Capacity;

    /// <summary>Whether <see cref="ProducerState.ResumedAt"/> is kept. Only set in a table that has evicted.</summary>
    public bool TracksResumed { get; set; }

    /// <summary>All producers, the one whose last batch lies furthest back in the log first.</summary>
    public IReadOnlyCollection<ProducerState> OldestFirst => _byLastBatch;

    public ProducerState? Find(long producerId) => _producers.GetValueOrDefault(producerId)?.Value;

    /// <summary>Takes a committed batch. Producers with an open transaction are not evicted.</summary>
    public void Append(long producerId, int epoch, AppendedBatch batch, PartitionTransactions? transactions = null)
    {
        if (_producers.TryGetValue(producerId, out var node))
        {
            _byLastBatch.Remove(node);
            _byLastBatch.AddLast(node);
        }
        else
        {
            node = _byLastBatch.AddLast(new ProducerState(producerId, epoch));
            node.Value.ResumedAt = TracksResumed ? batch.BaseSequence : 0;
            _producers.Add(producerId, node);
            Forget(transactions);
        }

        // Sequences wrap, so an old large batch must go before its sequence can occur again.
        var producer = node.Value;
        while (producer.Large is { Count: > 0 } large && !Sequences.IsBefore(large.Peek().BaseSequence, batch.NextSequence))
        {
            large.Dequeue();
        }

        if (epoch != producer.Epoch || producer.Large is { Count: 0 })
        {
            ForgetLarge(producer);
        }

        if (epoch != producer.Epoch || !Sequences.IsBefore(producer.ResumedAt, batch.NextSequence))
        {
            producer.ResumedAt = 0;
        }

        producer.Append(epoch, batch);
    }

    /// <summary>Remembers an appended batch among its producer's <see cref="LargeBatches"/> too.</summary>
    public void AppendLarge(long producerId, AppendedBatch batch)
    {
        var producer = _producers[producerId].Value;
        if (producer.Large is null && ++_largeProducers > LargeProducersMax)
        {
            ForgetLarge(_byLastBatch.First(static oldest => oldest.Large is not null));
        }

        producer.Large ??= new();
        if (producer.Large.Count == LargeBatches.Remembered)
        {
            producer.Large.Dequeue();
        }

        producer.Large.Enqueue(batch);
    }

    /// <summary>Whether <see cref="EvictBefore"/> may find a producer.</summary>
    public bool HasIdleBefore(long offset) => Count > 1 && _byLastBatch.First!.Value.LastOffset < offset;

    /// <summary>
    /// Evicts the producers whose last batch lies before an offset, except those with an open transaction. The newest
    /// producer always stays, because <see cref="TracksResumed"/> is stored with the producers.
    /// </summary>
    public void EvictBefore(long offset, PartitionTransactions? transactions)
    {
        for (var node = _byLastBatch.First; node?.Next is { } next && node.Value.LastOffset < offset; node = next)
        {
            TracksResumed |= TryEvict(node, transactions);
        }

        _producers.TrimExcess();
    }

    private void ForgetLarge(ProducerState producer)
    {
        _largeProducers -= producer.Large is null ? 0 : 1;
        producer.Large = null;
    }

    private void Forget(PartitionTransactions? transactions)
    {
        for (var node = _byLastBatch.First; _producers.Count > Capacity && node?.Next is { } next; node = next)
        {
            TryEvict(node, transactions);
        }
    }

    private bool TryEvict(LinkedListNode<ProducerState> node, PartitionTransactions? transactions)
    {
        if (transactions?.Ledger.Find(node.Value.ProducerId) is not null)
        {
            return false;
        }

        ForgetLarge(node.Value);
        _producers.Remove(node.Value.ProducerId);
        _byLastBatch.Remove(node);
        return true;
    }
}
