namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How the node compacts the partitions of topics with <c>cleanup=compact</c>. The node's.</summary>
internal sealed class CompactionOptions
{
    [Setting("Interval between checks for partitions to compact. Also applies to cleanup=acked.",
        Min = "100 ms", Max = "24 h")]
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>A lower value saves space, and costs more reads and writes.</summary>
    [Setting("Percentage of a partition's closed segments that must be new to trigger compaction.",
        Min = "1", Max = "100")]
    public int DirtyPercentMin { get; set; } = 50;

    [Setting("Age at which the active segment is compacted if it makes up DirtyPercentMin of its partition. Smaller "
        + "ones wait longer.",
        Min = "1 ms", Max = "720 h")]
    public TimeSpan SegmentAgeMax { get; set; } = TimeSpan.FromMinutes(15);

    [Setting("Maximum read and write rate of compaction. Also applies to cleanup=acked.",
        Min = "64 KiB", Max = "1 TiB")]
    public long BytesPerSecond { get; set; } = 32L << 20;

    /// <summary>A partition with more keys takes several runs.</summary>
    [Setting("Memory for the key map of a compaction run, about 30 bytes per key.", Min = "4 KiB", Max = "4 GiB")]
    public long MapBytesMax { get; set; } = 64L << 20;

    /// <summary>Allocated with the first compacted partition. Older keys are read from disk.</summary>
    [Setting("Memory for the newest part of the key index.", Min = "1 MiB", Max = "1 TiB")]
    public long IndexMemoryBytes { get; set; } = 64L << 20;

    [Setting("Interval between checkpoints of a changing key index.", Min = "100 ms", Max = "24 h")]
    public TimeSpan IndexCheckpointInterval { get; set; } = TimeSpan.FromMinutes(1);
}
