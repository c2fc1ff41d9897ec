namespace ClusterLog.Broker.State.Groups;

/// <summary>How large a plan may be. What it has no room for is left out.</summary>
/// <param name="Partitions">The most partitions that the group may consume.</param>
/// <param name="Bytes">The most bytes of the plan's entry in the log, about.</param>
internal readonly record struct PlanRoom(int Partitions, long Bytes)
{
    /// <summary>Bytes for a topic beside its name, and for each of its partitions.</summary>
    private const int TopicBytes = 24;
    private const int PartitionBytes = 3;

    public bool IsUsedUp => Partitions < 0 || Bytes < 0;

    /// <summary>What is left behind a topic of so many partitions; none for one that only goes.</summary>
    public PlanRoom After(string topic, int partitions) =>
        new(Partitions - partitions, Bytes - TopicBytes - topic.Length - ((long)PartitionBytes * partitions));
}
