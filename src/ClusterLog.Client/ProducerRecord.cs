using ClusterLog.Client.Producing;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client;

/// <summary>
/// A record to produce. Its memory must stay as it is until the call that took it has completed.
/// </summary>
/// <param name="Topic">The topic, which must exist.</param>
/// <param name="Value">
/// The value, or null. **A <c>byte[]</c> that is null becomes an empty value, not null**: that is how C# converts arrays. To delete a
/// key of a compacted topic, use <see cref="Deletion"/>.
/// </param>
public readonly record struct ProducerRecord(string Topic, ReadOnlyMemory<byte>? Value = null)
{
    /// <summary>
    /// The key, or null. Unless a partition is given, records of one key go to one partition. Only by name, since key and value are of
    /// one type, and the compiler would not notice if they changed places.
    /// </summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>
    /// The partition; null for that of the key's hash, or else of the message id's, or without either for one partition at a time,
    /// another with each batch.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>The time of the record, kept in milliseconds; null for now.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    /// <summary>Headers, or null for none.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <summary>
    /// How urgent the record is where it is work: 0, the default, to 31, the most urgent. Subscriptions give it out before those of a
    /// lower priority; consumers read the order of the log as ever. The topic must not be compacted, here and in the next six.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">It is above 31.</exception>
    public byte Priority
    {
        get => Delivery.Priority;
        init => Delivery = Delivery.WithPriority(value);
    }

    /// <summary>
    /// When the record becomes work at the earliest, rounded up to whole milliseconds; null for at once. Consumers read it before that.
    /// </summary>
    public DateTimeOffset? DeliverAt
    {
        get => Delivery.ToDeliverAt();
        init => Delivery = Delivery.WithDeliverAt(value);
    }

    /// <summary>
    /// The same as a time from the call that takes the record, corrected if this computer's clock is over 2 seconds off the brokers'.
    /// A record that has both is refused with <see cref="ArgumentException"/>.
    /// </summary>
    public TimeSpan? DeliverAfter { get; init; }

    /// <summary>From when subscriptions no longer deliver the record; null for never. Consumers still read it.</summary>
    public DateTimeOffset? ExpireAt
    {
        get => Delivery.ToExpireAt();
        init => Delivery = Delivery.WithExpireAt(value);
    }

    /// <summary>The same as a time from the call that takes the record, corrected like <see cref="DeliverAfter"/>. Set only one of the two.</summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>
    /// What subscriptions choose records by: words with dots between them, such as <c>orders.eu.created</c>, 1 to 255 bytes of UTF-8; null
    /// for none.
    /// </summary>
    /// <exception cref="ArgumentException">It is empty, longer, or has half of a surrogate pair.</exception>
    public string? RoutingKey
    {
        get => Delivery.ToRoutingKey();
        init => Delivery = Delivery.WithRoutingKey(value);
    }

    /// <summary>
    /// What the record is known by, 1 to 255 bytes of UTF-8; null for nothing. While the topic remembers it, for five minutes unless set
    /// otherwise, another record with the same id is not stored, whoever sends it: its <see cref="DeliveryReport"/> has the offset of the
    /// first one. Without a key, and unless a partition is given, records of one id go to one partition; ids are compared within it.
    /// </summary>
    /// <exception cref="ArgumentException">It is empty, longer, or has half of a surrogate pair.</exception>
    public string? MessageId
    {
        get => Delivery.ToMessageId();
        init => Delivery = Delivery.WithMessageId(value);
    }

    internal DeliveryAttributes Delivery { get; init; }

    /// <summary>A record without a value, which deletes its key from a compacted topic.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="key">The key.</param>
    public static ProducerRecord Deletion(string topic, ReadOnlyMemory<byte> key) => new(topic) { Key = key };
}
