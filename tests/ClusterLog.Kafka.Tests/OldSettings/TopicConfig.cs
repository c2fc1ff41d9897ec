using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record TopicConfig
{
    public const long Unlimited = -1;

    public const long TombstoneGraceMsDefault = 86_400_000;

    public const long DeduplicationMsDefault = 300_000;

    public const long DeduplicationMsMax = 7 * 86_400_000L;

    public static TopicConfig Default { get; } = new();

    public CleanupPolicy Cleanup { get; init; } = CleanupPolicy.Delete;

    public long RetentionBytes { get; init; } = Unlimited;

    public long RetentionMs { get; init; } = Unlimited;

    public Durability Durability { get; init; } = Durability.Disk;

    public long TombstoneGraceMs { get; init; } = TombstoneGraceMsDefault;

    public long MaxRecordBytes { get; init; } = Unlimited;

    public long SegmentBytes { get; init; } = Unlimited;

    public bool RemoteStorage { get; init; }

    public long LocalRetentionBytes { get; init; } = Unlimited;

    public long LocalRetentionMs { get; init; } = Unlimited;

    public long DeduplicationMs { get; init; } = DeduplicationMsDefault;

    public DepthLimits Depth { get; init; } = DepthLimits.None;

    public bool WasAcked { get; init; }

    public bool IsRestoring { get; init; }

    public bool DeletesAcked => Cleanup.Has(CleanupPolicy.Acked);

    public bool HasRetention =>
        Cleanup.Has(CleanupPolicy.Delete) && (RetentionBytes != Unlimited || RetentionMs != Unlimited || DeletesAcked || Depth.Sheds);

    public bool IsOfQueueControl => DeletesAcked || Depth.IsSet || DeduplicationMs != DeduplicationMsDefault;

    public string? RefuseNew() => Cleanup.Has(CleanupPolicy.Compact) && Durability == Durability.Memory
        ? "cleanup=compact does not go with durability=memory: a record that is superseded goes for good, and what is "
            + "committed in memory only, in whose favour it went, may be lost"
        : null;

    public string? RefuseQueues() =>
        Cleanup.Has(CleanupPolicy.Compact) ? "cleanup=compact deletes records that are superseded, whether they are done or not"
        : Durability == Durability.Memory ? "with durability=memory it could be forgotten what is done"
        : null;

    public string? Refuse() => this switch
    {
        { Cleanup: CleanupPolicy.None or > (CleanupPolicy.Delete | CleanupPolicy.Acked) or < 0 or CleanupPolicy.Acked } =>
            $"cleanup must be delete, compact or both, or acked; found number {(int)Cleanup}",
        { RetentionBytes: 0 or < Unlimited } =>
            $"retention.bytes must be -1 or at least 1; found {RetentionBytes}",
        { RetentionMs: 0 or < Unlimited } =>
            $"retention.time must be -1 or at least 1 ms; found {RetentionMs} ms",
        { Durability: not (Durability.Disk or Durability.Memory) } =>
            $"durability must be disk or memory; found number {(int)Durability}",
        { MaxRecordBytes: 0 or < Unlimited or > int.MaxValue } =>
            $"max.record.bytes must be -1 or 1 to {int.MaxValue}; found {MaxRecordBytes}",
        { DeduplicationMs: < 0 or > DeduplicationMsMax } =>
            $"deduplication.window must be 0 to 7d; found {DeduplicationMs} ms",
        { TombstoneGraceMs: < 0 } => $"tombstone.grace must be at least 0; found {TombstoneGraceMs} ms",
        { Depth.IsLimited: true } when Cleanup.Has(CleanupPolicy.Compact) =>
            "depth.records, depth.bytes and depth.age do not go with cleanup=compact, which decides by keys what stays",
        { RemoteStorage: false } when (LocalRetentionBytes, LocalRetentionMs) != (Unlimited, Unlimited) =>
            "local.retention.bytes and local.retention.time need remote.storage=true",
        { RemoteStorage: true, Durability: Durability.Memory } => "remote.storage cannot be combined with durability=memory",
        { RemoteStorage: true } when Cleanup.Has(CleanupPolicy.Compact) => "remote.storage cannot be combined with cleanup=compact",
        _ => Depth.Refuse(),
    };
}
