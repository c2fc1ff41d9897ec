using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client;

/// <summary>
/// A committed record read from a partition. The caller may keep its memory, which can share a buffer of up to 64 KiB
/// with neighboring records.
/// </summary>
/// <param name="Partition">The partition that it was read from.</param>
/// <param name="Offset">Its offset in the partition.</param>
/// <param name="Timestamp">The producer's time, or the broker's with timestamp.type=append, in milliseconds.</param>
/// <param name="Key">Its key, or null.</param>
/// <param name="Value">Its value, or null.</param>
/// <param name="Headers">Its headers, in the order they were given; empty if it has none.</param>
public readonly record struct ConsumedRecord(
    TopicPartition Partition,
    Offset Offset,
    DateTimeOffset Timestamp,
    ReadOnlyMemory<byte>? Key,
    ReadOnlyMemory<byte>? Value,
    IReadOnlyList<RecordHeader> Headers)
{
    /// <summary>The key, or null.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; } = NullBytes.KeepEmpty(Key);

    /// <summary>The topic of its partition.</summary>
    public string Topic => Partition.Topic;

    /// <summary>The record's priority in subscriptions, from 0 (lowest) to 31 (highest).</summary>
    public byte Priority
    {
        get => Delivery.Priority;
        init => Delivery = Delivery.WithPriority(value);
    }

    /// <summary>
    /// The earliest time at which subscriptions deliver the record, with millisecond precision; null for no delay.
    /// </summary>
    public DateTimeOffset? DeliverAt
    {
        get => Delivery.ToDeliverAt();
        init => Delivery = Delivery.WithDeliverAt(value);
    }

    /// <summary>The time from which subscriptions no longer deliver the record; null for no expiry.</summary>
    public DateTimeOffset? ExpireAt
    {
        get => Delivery.ToExpireAt();
        init => Delivery = Delivery.WithExpireAt(value);
    }

    /// <summary>The routing key that subscription filters match, or null.</summary>
    public string? RoutingKey
    {
        get => Delivery.ToRoutingKey();
        init => Delivery = Delivery.WithRoutingKey(value);
    }

    /// <summary>The deduplication id, or null; see <see cref="ProducerRecord.MessageId"/>.</summary>
    public string? MessageId
    {
        get => RedriveMessageId.Hide(Delivery.MessageId);
        init => Delivery = Delivery.WithMessageId(value);
    }

    internal DeliveryAttributes Delivery { get; init; }

    /// <summary>
    /// Whether a group gets it by a redrive, so that its offset says nothing about the group's progress.
    /// </summary>
    internal bool IsRedriven { get; init; }

    /// <summary>The approximate size of the key, value and headers.</summary>
    internal int PayloadBytes => (Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Sum(static header => header.Name.Length + (header.Value?.Length ?? 0));

    /// <summary>The <see cref="TopicDescription.Id"/> of its topic. Store it with the offset. Empty if brokers are too old to send ids.</summary>
    public Guid TopicId { get; init; }
}
