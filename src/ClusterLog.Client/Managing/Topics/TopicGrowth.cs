namespace ClusterLog.Client;

/// <summary>The progress of <see cref="Admin.GrowTopicAsync"/>.</summary>
/// <param name="Partitions">The new partition count.</param>
/// <param name="Open">How many partitions accept records. The growth is complete when all do.</param>
public sealed record TopicGrowth(int Partitions, int Open);
