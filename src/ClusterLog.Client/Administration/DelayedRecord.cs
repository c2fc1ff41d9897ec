using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Names a delayed record for <see cref="DelayAdmin"/>: by its position, or by its message id.</summary>
public sealed class DelayedRecord
{
    private DelayedRecord(string topic) => Topic = topic;

    internal string Topic { get; }

    internal int Partition { get; private init; }

    internal long Offset { get; private init; }

    internal string? MessageId { get; private init; }

    /// <summary>The record at the position that its <see cref="DeliveryReport"/> gave.</summary>
    public static DelayedRecord At(TopicPartition partition, Offset offset)
    {
        ArgumentException.ThrowIfNullOrEmpty(partition.Topic, nameof(partition));
        ArgumentOutOfRangeException.ThrowIfNegative(partition.Partition, nameof(partition));
        ArgumentOutOfRangeException.ThrowIfNegative(offset.Value, nameof(offset));
        return new(partition.Topic) { Partition = partition.Partition, Offset = offset.Value };
    }

    /// <summary>
    /// Every delayed record of a topic that has this <see cref="ProducerRecord.MessageId"/>. The brokers read the
    /// topic to find them, so prefer <see cref="At"/> in a large one.
    /// </summary>
    public static DelayedRecord WithMessageId(string topic, string messageId)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        ArgumentException.ThrowIfNullOrEmpty(messageId);
        return new(topic) { MessageId = messageId };
    }
}
