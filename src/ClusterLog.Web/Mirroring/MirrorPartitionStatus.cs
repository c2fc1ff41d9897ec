using ClusterLog.Protocol.Links;

namespace ClusterLog.Web.Mirroring;

/// <summary>A <see cref="MirrorPartition"/> with null for unknown values.</summary>
internal sealed class MirrorPartitionStatus(MirrorPartition position)
{
    public int Partition => position.Partition;

    public long? EndOffset => Known(position.EndOffset);

    public long? SourceEndOffset => Known(position.SourceEndOffset);

    public long? LagRecords => position.LagRecords;

    public double? LagSeconds => Known(position.LagMs) / 1000.0;

    public DateTimeOffset? CaughtUpAt => TimeOf(position.CaughtUpAtMs);

    public string? Error => position.Error is "" ? null : position.Error;

    public static DateTimeOffset? TimeOf(long unixMs) =>
        unixMs <= 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMs);

    private static long? Known(long value) => value >= 0 ? value : null;
}
