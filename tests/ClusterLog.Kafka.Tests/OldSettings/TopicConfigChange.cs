using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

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

    public bool HasTiering => RemoteStorage is not null || (LocalRetentionBytes ?? LocalRetentionMs) is not null;

    public DepthLimitsChange? Depth { get; init; }

    public long? DeduplicationMs { get; init; }

    public bool IsOfQueueControl =>
        Depth is not null || DeduplicationMs is not null || (Cleanup ?? CleanupPolicy.None).HasFlag(CleanupPolicy.Acked);

    public bool IsWide => Durability is not null || MaxRecordBytes is not null;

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
