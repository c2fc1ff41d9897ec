using ClusterLog.Client.Records;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client;

/// <summary>A record to produce. Do not modify its memory until the call that it was passed to has completed.</summary>
/// <param name="Topic">The topic, which must exist.</param>
/// <param name="Value">
/// The value, or null. Assigning a null <c>byte[]</c> to the property gives an empty value, because C# converts it.
/// Pass it to the constructor instead. To delete a key from a compacted topic, use <see cref="Deletion"/>.
/// </param>
public readonly record struct ProducerRecord(string Topic, ReadOnlyMemory<byte>? Value = null)
{
    /// <summary>Creates a record whose value is an array. A null array means no value.</summary>
    public ProducerRecord(string Topic, byte[]? Value)
        : this(Topic, NullBytes.Of(Value))
    {
    }

    /// <summary>
    /// The key, or null. Records with the same key go to the same partition unless a partition is specified. It is not
    /// a constructor parameter because key and value have the same type and could be swapped by mistake.
    /// A null array means no key. C# converts it to <see cref="ReadOnlyMemory{T}.Empty"/>, so that means no key too.
    /// For an empty key, pass an empty array.
    /// </summary>
    public ReadOnlyMemory<byte>? Key
    {
        get;
        init => field = NullBytes.IsNullArray(value) ? default(ReadOnlyMemory<byte>?) : value;
    }

    /// <summary>
    /// The partition. If null, it is chosen by the hash of the key or, without a key, of the message id. Records with
    /// neither use sticky partitioning, which switches partition with each batch.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>The record's timestamp, stored with millisecond precision; null for the current time.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    /// <summary>Headers, or null for none.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <summary>
    /// The record's priority, from 0 (the default) to 31 (highest). Subscriptions deliver higher priorities first;
    /// consumers still read in log order. Compacted topics do not support a priority, delay, expiry, routing key or
    /// message id.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is greater than 31.</exception>
    public byte Priority
    {
        get => Delivery.Priority;
        init => Delivery = Delivery.WithPriority(value);
    }

    /// <summary>
    /// The earliest time at which subscriptions deliver the record, rounded up to a millisecond; null for no delay.
    /// Consumers can read it earlier.
    /// </summary>
    public DateTimeOffset? DeliverAt
    {
        get => Delivery.ToDeliverAt();
        init => Delivery = Delivery.WithDeliverAt(value);
    }

    /// <summary>
    /// The delivery delay, measured from the call that produces the record and corrected if the local clock differs
    /// from the brokers' by more than 2 seconds. A record that also sets <c>DeliverAt</c> is rejected with
    /// <see cref="ArgumentException"/>.
    /// </summary>
    public TimeSpan? DeliverAfter { get; init; }

    /// <summary>
    /// The time from which subscriptions no longer deliver the record; null for no expiry. Consumers still read it.
    /// </summary>
    public DateTimeOffset? ExpireAt
    {
        get => Delivery.ToExpireAt();
        init => Delivery = Delivery.WithExpireAt(value);
    }

    /// <summary>
    /// The time to live, measured from the call that produces the record and corrected for clock skew like
    /// <see cref="DeliverAfter"/>. Set either this or <c>ExpireAt</c>, not both.
    /// </summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>
    /// The routing key that subscription filters match: dot-separated words such as <c>orders.eu.created</c>, 1 to 255
    /// bytes of UTF-8; null for none.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The value is empty, exceeds 255 bytes or contains an unpaired surrogate.
    /// </exception>
    public string? RoutingKey
    {
        get => Delivery.ToRoutingKey();
        init => Delivery = Delivery.WithRoutingKey(value);
    }

    /// <summary>
    /// The deduplication id, 1 to 255 bytes of UTF-8; null for none. Within the topic's deduplication window (five
    /// minutes by default), another record with the same id from any producer is not stored, and its
    /// <see cref="DeliveryReport"/> has the offset of the original. Ids are compared per partition. Records with the
    /// same id go to the same partition unless they have a key or specify a partition.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The value is empty, exceeds 255 bytes or contains an unpaired surrogate.
    /// </exception>
    public string? MessageId
    {
        get => Delivery.ToMessageId();
        init => Delivery = Delivery.WithMessageId(value);
    }

    internal DeliveryAttributes Delivery { get; init; }

    /// <summary>
    /// Creates a tombstone: a record with a null value, which deletes its key from a compacted topic.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="key">The key.</param>
    public static ProducerRecord Deletion(string topic, ReadOnlyMemory<byte> key) =>
        new(topic) { Key = NullBytes.KeepEmpty(key) };
}
