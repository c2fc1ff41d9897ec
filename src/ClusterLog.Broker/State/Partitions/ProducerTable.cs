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

    /// <summary>Whether a producer may have been evicted. A full table stays full.</summary>
    public bool IsFull => Count >= Capacity;

    /// <summary>Whether <see cref="ProducerState.ResumedAt"/> is kept. Only set in a full table.</summary>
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

    private void ForgetLarge(ProducerState producer)
    {
        _largeProducers -= producer.Large is null ? 0 : 1;
        producer.Large = null;
    }

    private void Forget(PartitionTransactions? transactions)
    {
        for (var node = _byLastBatch.First; _producers.Count > Capacity && node?.Next is { } next; node = next)
        {
            if (transactions?.Ledger.Find(node.Value.ProducerId) is null)
            {
                ForgetLarge(node.Value);
                _producers.Remove(node.Value.ProducerId);
                _byLastBatch.Remove(node);
            }
        }
    }
}
