namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>What the brokers hold of a lane.</summary>
/// <param name="At">When the observation ended.</param>
/// <param name="Stored">How often each record is in the topic, by its id.</param>
/// <param name="Queues">The state of each subscription.</param>
internal sealed record Observation(
    TimeSpan At, IReadOnlyDictionary<int, int> Stored, IReadOnlyDictionary<Account, Observation.QueueState> Queues)
{
    /// <summary>What is known before the first look.</summary>
    public static Observation None { get; } =
        new(TimeSpan.Zero, new Dictionary<int, int>(), new Dictionary<Account, QueueState>());

    /// <summary>Whether a partition of the lane has changed its leader, as after a move or on a slow machine.</summary>
    public bool HadLeaderChange { get; init; }

    /// <param name="Letters">The ids of its dead letters.</param>
    /// <param name="Unfinished">Records that are ready, in flight, retrying or being dead-lettered.</param>
    /// <param name="Delayed">Records that are not due, or may not be.</param>
    /// <param name="Description">The figures of each partition, for people.</param>
    internal sealed record QueueState(IReadOnlySet<int> Letters, long Unfinished, long Delayed, string Description);
}
