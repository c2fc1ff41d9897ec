using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A record that a <see cref="NamedConsumer"/> has received and nobody has acknowledged.</summary>
/// <param name="Partition">The record's partition.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="Consumer">The name of the consumer that holds it.</param>
/// <param name="Deliveries">How often it was delivered, including by the call that returned it.</param>
/// <param name="DeliveredAt">When it was last delivered or claimed.</param>
public sealed record PendingRecord(
    TopicPartition Partition, Offset Offset, string Consumer, int Deliveries, DateTimeOffset DeliveredAt)
{
    /// <summary>The time since <see cref="DeliveredAt"/>, by the broker's clock. Set only in a listing.</summary>
    public TimeSpan Idle { get; init; }

    /// <summary>Whether the record was trimmed, has expired or was hidden since it was delivered.</summary>
    public bool IsGone { get; init; }

    /// <summary>
    /// The record's content. Null if it is gone, in a listing, and if only offsets were requested. Never null after
    /// <see cref="NamedConsumer.ReceiveAsync"/>.
    /// </summary>
    public ConsumedRecord? Record { get; init; }
}
