namespace ClusterLog.Replication.Shards;

/// <summary>
/// Bounds the work that a shard starts by itself, so that its queues stay short however many groups it has. Work beyond
/// a bound waits for a later tick. Only tests and the simulator change these values.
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
}
