using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker's totals. Their size does not depend on the number of partitions.</summary>
/// <param name="Topics">In the cluster, without internal topics.</param>
/// <param name="Partitions">In the cluster, including those of internal topics.</param>
/// <param name="Replicas">Partition replicas on this broker.</param>
/// <param name="Leaders">Those that lead.</param>
/// <param name="UnderReplicated">Leaders with a voter that is down or catching up.</param>
/// <param name="Failed">Replicas that have stopped.</param>
/// <param name="LogBytes">The estimated size of its replicas' logs.</param>
/// <param name="DiskFreeBytes">Free space on its fullest data disk.</param>
/// <param name="DiskBytes">That disk's capacity; 0: unknown.</param>
/// <param name="RecordsIn">This and the following fields count from the broker's start.</param>
/// <param name="LatencyBoundsUs">The upper bounds of the produce latency buckets, in microseconds.</param>
/// <param name="LatencyCounts">Requests per bucket, then those above the last bound.</param>
[WireRecord]
internal sealed partial record StatusSummary(
    long Topics,
    long Partitions,
    long Replicas,
    long Leaders,
    long UnderReplicated,
    long Failed,
    long LogBytes,
    long DiskFreeBytes,
    long DiskBytes,
    long RecordsIn,
    long BytesIn,
    long RecordsOut,
    long BytesOut,
    IReadOnlyList<long> LatencyBoundsUs,
    IReadOnlyList<long> LatencyCounts);
