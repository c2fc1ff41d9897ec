using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Some partitions of one topic.</summary>
/// <param name="Partitions">Without duplicates.</param>
[WireRecord]
internal sealed partial record TopicPartitions(string Topic, IReadOnlyList<int> Partitions);
