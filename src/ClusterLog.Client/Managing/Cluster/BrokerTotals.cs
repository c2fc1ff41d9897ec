using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>One broker's totals. <see cref="StatusSummary"/> describes the fields.</summary>
internal sealed record BrokerTotals(
    long Topics, long Partitions, long Replicas, long Leaders, long UnderReplicated, long Failed,
    long LogBytes, long DiskFreeBytes, long DiskBytes,
    long RecordsIn, long BytesIn, long RecordsOut, long BytesOut,
    IReadOnlyList<long> LatencyBoundsUs, IReadOnlyList<long> LatencyCounts)
{
    public static BrokerTotals? Of(StatusSummary? row) => row is null ? null : new(
        row.Topics, row.Partitions, row.Replicas, row.Leaders, row.UnderReplicated, row.Failed,
        row.LogBytes, row.DiskFreeBytes, row.DiskBytes,
        row.RecordsIn, row.BytesIn, row.RecordsOut, row.BytesOut,
        row.LatencyBoundsUs, row.LatencyCounts);
}
