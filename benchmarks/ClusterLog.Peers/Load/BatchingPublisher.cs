namespace ClusterLog.Peers.Load;

/// <summary>A record that waits in a batch.</summary>
internal readonly record struct BatchedRecord(long Number, ReadOnlyMemory<byte> Value);

/// <summary>Collects each partition's records into batches, for clients that leave this to the application.</summary>
internal sealed class BatchingPublisher(int partitions, int batchBytes, Action<int, BatchedRecord[]> send) : IPublisher
{
    private readonly List<BatchedRecord>[] _batches =
        [.. Enumerable.Range(0, partitions).Select(_ => new List<BatchedRecord>())];

    /// <inheritdoc/>
    public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
    {
        _batches[partition].Add(new BatchedRecord(number, value));
        if (_batches[partition].Count * value.Length >= batchBytes)
        {
            Send(partition);
        }
    }

    /// <inheritdoc/>
    public void Flush()
    {
        for (var partition = 0; partition < _batches.Length; partition++)
        {
            Send(partition);
        }
    }

    private void Send(int partition)
    {
        if (_batches[partition] is { Count: > 0 } batch)
        {
            send(partition, [.. batch]);
            batch.Clear();
        }
    }
}
