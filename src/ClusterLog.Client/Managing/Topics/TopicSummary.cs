namespace ClusterLog.Client;

/// <summary>A summary of a topic.</summary>
/// <param name="Name">The name.</param>
/// <param name="PartitionCount">How many partitions it has.</param>
/// <param name="ReplicaCount">The replication factor.</param>
/// <param name="LeaderlessPartitions">How many of them have no leader now.</param>
public sealed record TopicSummary(string Name, int PartitionCount, int ReplicaCount, int LeaderlessPartitions)
{
    /// <summary>
    /// The sum of <see cref="PartitionDescription.Records"/>. Like the sizes, it is set by
    /// <see cref="Admin.MeasureTopicsAsync"/>, and stays null if a partition's leader did not report it.
    /// </summary>
    public long? Records { get; init; }

    /// <summary>The sum of <see cref="PartitionDescription.LocalBytes"/>.</summary>
    public long? LocalBytes { get; init; }

    /// <summary>The sum of <see cref="PartitionDescription.TieredBytes"/>.</summary>
    public long? TieredBytes { get; init; }

    /// <summary>The link that copies it, if it is a read-only mirror; otherwise null.</summary>
    public string? MirrorLink { get; init; }
}
