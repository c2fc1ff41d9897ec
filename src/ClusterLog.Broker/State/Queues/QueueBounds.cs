namespace ClusterLog.Broker.State.Queues;

/// <summary>Which records of its partition a queue may deliver, as of the entry that is applied.</summary>
/// <param name="StartOffset">The partition's: what lies below it is deleted.</param>
/// <param name="HighWatermark">The partition's.</param>
/// <param name="DeliveriesFrom">See <see cref="State.Partitions.Partition.DeliveriesFrom"/>.</param>
internal readonly record struct QueueBounds(long StartOffset, long HighWatermark, long DeliveriesFrom = long.MaxValue)
{
    /// <inheritdoc cref="IQueueHost.Hidden"/>
    public HiddenOffsets? Hidden { get; init; }

    /// <summary>One past the last new record that may be delivered without looking at it.</summary>
    public long PlainEnd => Math.Min(HighWatermark, DeliveriesFrom);
}
