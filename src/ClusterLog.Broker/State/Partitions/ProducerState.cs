using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// What a partition remembers of one producer: its epoch and its latest batches. Replicated, in that every replica
/// derives the same from the same entries.
/// </summary>
internal sealed class ProducerState
{
    /// <summary>
    /// How many batches back a retry is recognised with its offset. A producer has at most this many requests in
    /// flight per partition, so that any of them may be a retry.
    /// </summary>
    public const int BatchesRemembered = 5;

    // Oldest first. It starts small, because short-lived producers leave one batch in each of many partitions.
    private AppendedBatch[] _latest = new AppendedBatch[1];

    public ProducerState(long producerId, int epoch)
    {
        ProducerId = producerId;
        Epoch = epoch;
    }

    public long ProducerId { get; }

    public int Epoch { get; private set; }

    /// <summary>The sequence expected next.</summary>
    public int NextSequence { get; private set; }

    /// <summary>
    /// The sequence at which it continued after an eviction, or 0. Whether earlier batches are stored is unknown. Kept
    /// by the table.
    /// </summary>
    public int ResumedAt { get; set; }

    /// <summary>How many batches are remembered; at most <see cref="BatchesRemembered"/>.</summary>
    public int BatchCount { get; private set; }

    /// <summary>The latest <see cref="LargeBatches"/> of this epoch, oldest first; null if none are remembered. Kept by the table.</summary>
    public Queue<AppendedBatch>? Large { get; set; }

    /// <summary>The base offset of its latest batch.</summary>
    public long LastOffset => _latest[BatchCount - 1].BaseOffset;

    /// <summary>A remembered batch; the oldest has position 0.</summary>
    public AppendedBatch Batch(int position) => _latest[position];

    public void Append(int epoch, AppendedBatch batch)
    {
        if (epoch != Epoch)
        {
            Epoch = epoch;
            BatchCount = 0;
        }

        if (BatchCount == BatchesRemembered)
        {
            _latest.AsSpan(1).CopyTo(_latest);
            BatchCount--;
        }
        else if (BatchCount == _latest.Length)
        {
            Array.Resize(ref _latest, BatchesRemembered);
        }

        _latest[BatchCount++] = batch;
        NextSequence = batch.NextSequence;
    }

    public AppendedBatch? Find(int baseSequence, int recordCount)
    {
        foreach (var batch in _latest.AsSpan(0, BatchCount))
        {
            if (batch.BaseSequence == baseSequence && batch.RecordCount == recordCount)
            {
                return batch;
            }
        }

        // A new batch, the usual case, needs no search.
        return Large is null || !Sequences.IsBefore(baseSequence, NextSequence) ? null : FindLarge(Large, baseSequence, recordCount);
    }

    private static AppendedBatch? FindLarge(Queue<AppendedBatch> large, int baseSequence, int recordCount) =>
        large.Where(batch => batch.BaseSequence == baseSequence && batch.RecordCount == recordCount).Cast<AppendedBatch?>().LastOrDefault();
}
