namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Which of a topic's settings are to be others; null where one stays. Only what is named changes, so that two who change
/// different settings at a time do not undo each other's. Immutable.
/// </summary>
internal sealed record TopicConfigChange
{
    public CleanupPolicy? Cleanup { get; init; }

    public long? RetentionBytes { get; init; }

    public long? RetentionMs { get; init; }

    public Durability? Durability { get; init; }

    public long? TombstoneGraceMs { get; init; }

    public long? MaxRecordBytes { get; init; }

    public long? SegmentBytes { get; init; }

    public bool? RemoteStorage { get; init; }

    public long? LocalRetentionBytes { get; init; }

    public long? LocalRetentionMs { get; init; }

    /// <summary>Whether it names a setting of tiered storage.</summary>
    public bool HasTiering => RemoteStorage is not null || (LocalRetentionBytes ?? LocalRetentionMs) is not null;

    public DepthLimitsChange? Depth { get; init; }

    public long? DeduplicationMs { get; init; }

    /// <summary>Whether it names what only brokers of <see cref="Foundation.Features.FeatureLevel.QueueControl"/> know.</summary>
    public bool IsOfQueueControl =>
        Depth is not null || DeduplicationMs is not null || (Cleanup ?? CleanupPolicy.None).HasFlag(CleanupPolicy.Acked);

    /// <summary>Whether it names what brokers before feature level 3 do not know how to change.</summary>
    public bool IsWide => Durability is not null || MaxRecordBytes is not null;

    /// <summary>The settings with this change. Whether they can be used is <see cref="TopicConfig.Refuse"/>'s to say.</summary>
    public TopicConfig ApplyTo(TopicConfig config) => config with
    {
        Cleanup = Cleanup ?? config.Cleanup,
        RetentionBytes = RetentionBytes ?? config.RetentionBytes,
        RetentionMs = RetentionMs ?? config.RetentionMs,
        Durability = Durability ?? config.Durability,
        TombstoneGraceMs = TombstoneGraceMs ?? config.TombstoneGraceMs,
        MaxRecordBytes = MaxRecordBytes ?? config.MaxRecordBytes,
        SegmentBytes = SegmentBytes ?? config.SegmentBytes,
        RemoteStorage = RemoteStorage ?? config.RemoteStorage,
        LocalRetentionBytes = LocalRetentionBytes ?? config.LocalRetentionBytes,
        LocalRetentionMs = LocalRetentionMs ?? config.LocalRetentionMs,
        Depth = Depth?.ApplyTo(config.Depth) ?? config.Depth,
        DeduplicationMs = DeduplicationMs ?? config.DeduplicationMs,
    };

    /// <summary>
    /// What a topic that holds records cannot change any more, in words; null when it can be done. Part of the replicated
    /// state machine.
    /// </summary>
    /// <remarks>
    /// Durability: a follower that has not heard of the change would go on acknowledging what it has in memory only, to a
    /// leader that promises more; so it changes only by a command with which the partitions' own logs change it. Compaction:
    /// replicas that came in while a topic was not compacted may hold what others have dropped.
    /// </remarks>
    /// <param name="mayChangeDurability">Whether the command is one of those.</param>
    public string? RefuseOver(TopicConfig config, bool mayChangeDurability)
    {
        var after = ApplyTo(config);
        var isDurabilityKept = after.Durability == config.Durability;
        return !isDurabilityKept && !mayChangeDurability
                ? $"durability is decided when a topic is created; found a change from {config.Durability} to {after.Durability}"
            : config.Cleanup.HasFlag(CleanupPolicy.Compact) && !after.Cleanup.HasFlag(CleanupPolicy.Compact)
                ? $"a topic that is compacted stays so: expected cleanup compact or compact,delete; found {after.Cleanup}"
            : config.RemoteStorage && !after.RemoteStorage ? "remote.storage cannot be turned off, since records may exist only in the object store"
            : after.Refuse()
                ?? (config.Cleanup.HasFlag(CleanupPolicy.Compact) && isDurabilityKept ? null : after.RefuseNew());
    }
}
