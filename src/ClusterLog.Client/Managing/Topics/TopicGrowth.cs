namespace ClusterLog.Client;

/// <summary>The progress of <see cref="Admin.GrowTopicAsync"/>.</summary>
/// <param name="Partitions">The new partition count.</param>
/// <param name="Open">How many partitions accept records. The growth is complete when all do.</param>
public sealed record TopicGrowth(int Partitions, int Open)
{
    /// <summary>The topic's <c>compaction.scope</c>; null unless it is compacted.</summary>
    public string? CompactionScope { get; init; }
}
