namespace ClusterLog.Client;

/// <summary>A summary of a topic.</summary>
/// <param name="Name">The name.</param>
/// <param name="PartitionCount">How many partitions it has.</param>
/// <param name="ReplicaCount">The replication factor.</param>
/// <param name="LeaderlessPartitions">How many of them have no leader now.</param>
public sealed record TopicSummary(string Name, int PartitionCount, int ReplicaCount, int LeaderlessPartitions);
