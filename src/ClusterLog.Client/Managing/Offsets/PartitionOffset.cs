using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The offset that a position resolves to in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">
/// The offset; null if no record is at or after the requested time, or the requested offset is out of range.
/// </param>
/// <param name="Timestamp">The timestamp of the record found, for a lookup by time.</param>
public sealed record PartitionOffset(TopicPartition Partition, Offset? Offset, DateTimeOffset? Timestamp);
