namespace ClusterLog.PubSub.Calls;

/// <summary>A subscription and its native settings, as the cluster's metadata has them.</summary>
/// <param name="Version">The metadata version that created it.</param>
/// <param name="Starts">Its first offsets, by partition. Partitions that were added later start at 0.</param>
internal sealed record StoredSubscription(string Name, long Version, StoredTopic Topic, IReadOnlyList<long> Starts)
{
    public long LeaseMs { get; init; }

    public int FailuresMax { get; init; }

    public required string DeadLetterTopic { get; init; }

    public (long Min, long Max) BackoffMs { get; init; }

    public bool IsByKey { get; init; }

    public bool RedeliversRestOfKey { get; init; }

    public required string Filter { get; init; }

    public long? TtlMs { get; init; }

    public long? IdleMs { get; init; }

    public bool RetainsAcked { get; init; }

    /// <summary>In Unix milliseconds; 0 unless it is a snapshot.</summary>
    public long SnapshotExpiresAt { get; init; }

    /// <summary>Differs between the subscriptions of a topic, and almost surely between topics and clusters.</summary>
    public int Fingerprint { get; } = BitConverter.ToInt32(Topic.Id.ToByteArray()) ^ (int)Version;
}
