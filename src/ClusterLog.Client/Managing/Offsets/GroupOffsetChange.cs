using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A change to a consumer group's offset in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="From">The previous offset; null if the group had none.</param>
/// <param name="To">The first offset that the group processes next.</param>
public sealed record GroupOffsetChange(TopicPartition Partition, Offset? From, Offset To);
