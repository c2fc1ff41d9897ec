namespace ClusterLog.Replication.Shards;

/// <summary>
/// Bounds the work that a shard starts by itself, so that its queues stay short however many groups it has. Work beyond
/// a bound waits for a later tick.
/// </summary>
internal sealed record ShardPacing
{
    /// <summary>The most replicas ticked at a time, besides those in an election. More take turns.</summary>
    public int ReplicasPerTickMax { get; init; } = 1024;

    /// <summary>The most leaderless replicas that start their election timers in one tick.</summary>
    public int ElectionsPerTickMax { get; init; } = 256;

    /// <summary>The most elections and leadership transfers in flight.</summary>
    public int ElectionsMax { get; init; } = 512;

    /// <summary>The most replicas whose lazy work is looked at in a second. More take turns.</summary>
    public int MaintainedPerSecondMax { get; init; } = 2048;

    /// <summary>The most segment flushes that begin in a second only because their entries are old.</summary>
    public int AgedFlushesPerSecondMax { get; init; } = 128;

    /// <summary>In a turn of this many replicas, a leader has one small append in flight per follower.</summary>
    public int BusyReplicas { get; init; } = 4;

    /// <summary>
    /// More than four shards share the bounds of four. They have the same disks and peer connections, and a container
    /// without a CPU limit sees more cores than it gets.
    /// </summary>
    public ShardPacing SharedBy(int shards)
    {
        return this with
        {
            ReplicasPerTickMax = Share(ReplicasPerTickMax),
            ElectionsPerTickMax = Share(ElectionsPerTickMax),
            ElectionsMax = Share(ElectionsMax),
            MaintainedPerSecondMax = Share(MaintainedPerSecondMax),
            AgedFlushesPerSecondMax = Share(AgedFlushesPerSecondMax),
        };

        int Share(int bound) => Math.Min(bound, bound * 4 / shards);
    }
}
