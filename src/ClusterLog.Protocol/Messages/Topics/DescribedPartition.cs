using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition of a described topic.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="LeaderId">0: unknown.</param>
/// <param name="Replicas">The brokers that hold the partition.</param>
/// <param name="EarliestOffset">The log start; -1 if this broker has no replica.</param>
/// <param name="LatestOffset">The high watermark; -1 if this broker has no replica.</param>
[WireRecord]
internal sealed partial record DescribedPartition(
    int Partition, int LeaderId, ulong LeaderTerm, IReadOnlyList<int> Replicas, long EarliestOffset, long LatestOffset);
