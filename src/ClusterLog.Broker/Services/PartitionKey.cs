namespace ClusterLog.Broker.Services;

/// <summary>A partition as a caller names it. An empty id matches any topic of that name.</summary>
internal readonly record struct PartitionKey(string Topic, int Partition, Guid TopicId = default);
