using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Describes a reset of a consumer's position because its offset was out of range.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="From">The offset that was out of range.</param>
/// <param name="To">The offset at which the consumer continues.</param>
public readonly record struct OffsetReset(TopicPartition Partition, Offset From, Offset To)
{
    /// <summary>
    /// The number of records skipped: those deleted before the consumer read them and, with
    /// <see cref="OffsetResetPolicy.Latest"/>, also those still in the partition. 0 if the position moved backward.
    /// </summary>
    public long Skipped => Math.Max(0, To.Value - From.Value);
}
