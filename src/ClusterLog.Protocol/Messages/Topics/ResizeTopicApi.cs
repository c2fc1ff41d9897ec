using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds partitions to a topic, or changes its replica count.</summary>
/// <param name="Partitions">At least the current count (InvalidPartitionCount); 0: unchanged.</param>
/// <param name="Replicas">At most the number of active brokers (InvalidReplicaCount); 0: unchanged.</param>
/// <param name="TimeoutMs">How long to wait for the commit and for leaders.</param>
[WireRequest<ResizeTopicResponse>(18)]
internal sealed partial record ResizeTopicRequest(string Name, int Partitions, int Replicas, int TimeoutMs)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>
    /// Add partitions even if remapping keys breaks lookups, key order or deduplication (otherwise InvalidArgument).
    /// </summary>
    [WireOptional]
    public bool Force { get; init; }
}

/// <summary>All partitions have leaders. Replicas are added or removed afterwards.</summary>
/// <param name="Partitions">The new partition count.</param>
/// <param name="Replicas">The new replica count.</param>
[WireRecord]
internal sealed partial record ResizeTopicResponse(int Partitions, int Replicas);
