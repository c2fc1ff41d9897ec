namespace ClusterLog.Client.Producing;

/// <content>The batches whose outcome is open, and what becomes of them when the topic grows.</content>
internal sealed partial class BatchAccumulator
{
    private volatile int _partitionCountMin;

    /// <summary>A batch has been reported and its memory is free: its bytes go back to the budget.</summary>
    public void Release(ProducerBatch batch)
    {
        var bytes = batch.ReservedBytes;
        batch.Release();
        lock (_gate)
        {
            _unsettled.Remove(batch);
            _heldBytes -= bytes;
            if (_spares.Count < SparesMax)
            {
                _spares.Push(batch);
            }
        }

        _budget.Release(bytes);
    }

    /// <summary>Adds the tasks of all batches whose outcome is open.</summary>
    public void CollectUnsettled(List<Task> tasks)
    {
        lock (_gate)
        {
            tasks.AddRange(_unsettled.Select(static batch => batch.WhenSettled()));
        }
    }

    /// <summary>Takes no more records that were placed by a lower count. No batch has records of two counts.</summary>
    public void OnTopicGrew(int partitionCount)
    {
        _partitionCountMin = partitionCount;
        CloseOpenBatch();
    }

    /// <summary>Whether an unsettled batch has records that were placed by this count.</summary>
    public bool HasPlacedBy(int partitionCount)
    {
        lock (_gate)
        {
            return _unsettled.Any(batch => batch.PartitionCount == partitionCount);
        }
    }

    /// <summary>Queues batches ahead of all that wait, whose records are newer.</summary>
    public void Prepend(List<ProducerBatch> batches)
    {
        lock (_gate)
        {
            foreach (var batch in batches)
            {
                batch.ReservedBytes = batch.SizeBytes;
                _budget.Reserve(batch.ReservedBytes);
                _heldBytes += batch.ReservedBytes;
                _unsettled.Add(batch);
            }

            _ready = new([.. batches, .. _ready]);
        }

        _wakeSender(isAlone: false);
    }
}
