namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>The offsets whose records named consumers can no longer get.</summary>
internal readonly struct GoneOffsets(QueueBounds bounds, FreedOffsets freed)
{
    public bool Contains(long offset) =>
        offset < bounds.StartOffset || freed.Contains(offset) || bounds.Hidden?.Contains(offset) is true;
}
