using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic that matches a subscription's patterns.</summary>
/// <param name="PartitionCount">All partitions of the topic.</param>
/// <param name="Partitions">Those that the answering broker leads, by number.</param>
[WireRecord]
internal sealed partial record SubscribedTopic(
    string Topic, int PartitionCount, IReadOnlyList<SubscriptionPartition> Partitions);
