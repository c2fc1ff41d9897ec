namespace ClusterLog.Client.Groups;

/// <summary>How far a partition has been processed.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The first offset that is not processed.</param>
internal readonly record struct OffsetToKeep(GroupPartition Partition, long Offset);
