using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A committed record with its key and value deserialized.</summary>
/// <param name="Record">The record as it is stored, with its headers.</param>
/// <param name="Key">Its key; the type's default where it has none.</param>
/// <param name="Value">Its value; the type's default where it has none.</param>
public readonly record struct TypedRecord<TKey, TValue>(ConsumedRecord Record, TKey? Key, TValue? Value)
{
    /// <summary>The topic of its partition.</summary>
    public string Topic => Record.Topic;

    /// <summary>The partition that the record was read from.</summary>
    public TopicPartition Partition => Record.Partition;

    /// <summary>The record's offset in the partition.</summary>
    public Offset Offset => Record.Offset;

    /// <summary>The timestamp set by the producer, with millisecond precision.</summary>
    public DateTimeOffset Timestamp => Record.Timestamp;
}
