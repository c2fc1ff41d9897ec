using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The named consumers and pending records of a subscription in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Count">The number of pending records, including those that are gone.</param>
/// <param name="Lowest">The lowest pending offset; null if none is pending.</param>
/// <param name="Highest">The highest pending offset; null if none is pending.</param>
/// <param name="Consumers">The consumers, ordered by name.</param>
public sealed record PendingSummary(
    TopicPartition Partition, long Count, Offset? Lowest, Offset? Highest, IReadOnlyList<ConsumerSummary> Consumers)
{
    /// <summary>The lowest offset that is still to be delivered: one past the last delivered record.</summary>
    public Offset Position { get; init; }

    /// <summary>The number of records that are still to be delivered.</summary>
    public long Lag { get; init; }

    /// <summary>
    /// A counter of the records that named consumers have received. It starts at the offset of the first one, or at
    /// the value given to <see cref="PendingAdmin.SetPositionAsync"/>, and is null until then.
    /// </summary>
    public long? RecordsRead { get; init; }
}
