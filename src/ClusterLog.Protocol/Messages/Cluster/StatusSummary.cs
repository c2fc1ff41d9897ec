using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker's totals. Its size does not depend on the number of partitions.</summary>
/// <remarks>
/// <code>
/// topics           i64    in the cluster, without internal topics
/// partitions       i64    in the cluster, with those of internal topics
/// replicas         i64    partition replicas on this broker
/// leaders          i64    those that lead
/// underReplicated  i64    leaders with a voter that is down or catching up
/// failed           i64    replicas that have stopped
/// logBytes         i64    estimated size of its replicas' logs
/// diskFreeBytes    i64    of its fullest data disk
/// diskBytes        i64    the capacity of that disk; 0 = unknown
/// recordsIn        i64    this and the following counters start at 0 with the broker
/// bytesIn          i64
/// recordsOut       i64
/// bytesOut         i64
/// latencyBoundsUs  i64[]  upper bounds of the produce latency buckets
/// latencyCounts    i64[]  requests per bucket, then those above the last bound
/// </code>
/// </remarks>
internal sealed record StatusSummary(
    long Topics, long Partitions, long Replicas, long Leaders, long UnderReplicated, long Failed,
    long LogBytes, long DiskFreeBytes, long DiskBytes,
    long RecordsIn, long BytesIn, long RecordsOut, long BytesOut,
    IReadOnlyList<long> LatencyBoundsUs, IReadOnlyList<long> LatencyCounts)
    : IWireFields<StatusSummary>
{
    /// <inheritdoc/>
    public static int FieldCount => 15;

    /// <inheritdoc/>
    public static StatusSummary Read(ref WireReader reader) => new(
        reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(),
        reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(),
        reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(),
        WireList.ReadLongs(ref reader), WireList.ReadLongs(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        ReadOnlySpan<long> figures =
            [Topics, Partitions, Replicas, Leaders, UnderReplicated, Failed, LogBytes, DiskFreeBytes, DiskBytes, RecordsIn, BytesIn, RecordsOut, BytesOut];
        foreach (var figure in figures)
        {
            writer.Write(figure);
        }

        WireList.WriteLongs(ref writer, LatencyBoundsUs);
        WireList.WriteLongs(ref writer, LatencyCounts);
    }
}
