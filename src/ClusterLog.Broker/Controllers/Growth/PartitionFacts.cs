namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>A leader's answer to a <see cref="PartitionProbe"/>.</summary>
/// <param name="FirstOffset">The log start offset; -1 if the broker does not lead the partition.</param>
/// <param name="EndOffset">The high watermark.</param>
/// <param name="ResizeObstacle">Why the topic cannot get more partitions now; empty if it can.</param>
internal readonly record struct PartitionFacts(long FirstOffset, long EndOffset, string ResizeObstacle)
{
    /// <summary>The size of the leader's replica; 0 from a broker below feature level 23.</summary>
    public long DiskBytes { get; init; }

    public bool HasRecords => EndOffset > FirstOffset;
}
