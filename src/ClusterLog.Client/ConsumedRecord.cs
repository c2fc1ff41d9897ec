using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client;

/// <summary>
/// A committed record. Its memory is the caller's to keep; it may hold that of some records beside it, 64 KiB at most.
/// </summary>
/// <param name="Partition">Where it was read.</param>
/// <param name="Offset">Its place there.</param>
/// <param name="Timestamp">Its time, as the producer gave it, in whole milliseconds.</param>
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
    /// <summary>The topic of its partition.</summary>
    public string Topic => Partition.Topic;

    /// <summary>How urgent it is where it is work: 0 to 31, the most urgent.</summary>
    public byte Priority
    {
        get => Delivery.Priority;
        init => Delivery = Delivery.WithPriority(value);
    }

    /// <summary>When it becomes work at the earliest, in whole milliseconds; null for at once.</summary>
    public DateTimeOffset? DeliverAt
    {
        get => Delivery.ToDeliverAt();
        init => Delivery = Delivery.WithDeliverAt(value);
    }

    /// <summary>From when subscriptions no longer deliver the record; null for never.</summary>
    public DateTimeOffset? ExpireAt
    {
        get => Delivery.ToExpireAt();
        init => Delivery = Delivery.WithExpireAt(value);
    }

    /// <summary>What subscriptions choose records by, or null.</summary>
    public string? RoutingKey
    {
        get => Delivery.ToRoutingKey();
        init => Delivery = Delivery.WithRoutingKey(value);
    }

    /// <summary>What it is known by, or null; see <see cref="ProducerRecord.MessageId"/>.</summary>
    public string? MessageId
    {
        get => RedriveMessageId.Hide(Delivery.MessageId);
        init => Delivery = Delivery.WithMessageId(value);
    }

    internal DeliveryAttributes Delivery { get; init; }

    /// <summary>The approximate size of the key, value and headers.</summary>
    internal int PayloadBytes => (Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Sum(static header => header.Name.Length + (header.Value?.Length ?? 0));

    /// <summary>The <see cref="TopicDescription.Id"/> of its topic. Store it with the offset. Empty if brokers are too old to send ids.</summary>
    public Guid TopicId { get; init; }
}
