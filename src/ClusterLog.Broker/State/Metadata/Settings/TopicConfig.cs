using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// What an operator has decided about a topic. Immutable; part of the replicated metadata. Users read it where they need
/// it, from the newest snapshot, and keep none for ever: it may change while the topic lives.
/// </summary>
internal sealed record TopicConfig
{
    /// <summary>What stands for "no limit".</summary>
    public const long Unlimited = -1;

    /// <summary>The default of <see cref="TombstoneGraceMs"/>: one day.</summary>
    public const long TombstoneGraceMsDefault = 86_400_000;

    /// <summary>The default of <see cref="DeduplicationMs"/>: five minutes.</summary>
    public const long DeduplicationMsDefault = 300_000;

    /// <summary>The most of <see cref="DeduplicationMs"/>: seven days.</summary>
    public const long DeduplicationMsMax = 7 * 86_400_000L;

    private const string NeedsRemoteStorage = "local.retention.bytes and local.retention.time need remote.storage=true";

    /// <summary>
    /// What a topic has whose creator says nothing. Never change it: an entry of the log, or a snapshot, that says
    /// nothing means this.
    /// </summary>
    public static TopicConfig Default { get; } = new();

    /// <summary>What becomes of old records; default delete.</summary>
    public CleanupPolicy Cleanup { get; init; } = CleanupPolicy.Delete;

    /// <summary>Bytes that each replica of a partition keeps; -1, the default, for all of them.</summary>
    public long RetentionBytes { get; init; } = Unlimited;

    /// <summary>Milliseconds that a record is kept; -1, the default, for ever.</summary>
    public long RetentionMs { get; init; } = Unlimited;

    /// <summary>When a record counts as stored; default on disk.</summary>
    public Durability Durability { get; init; } = Durability.Disk;

    /// <summary>Milliseconds that compaction keeps the mark of a deleted key; default one day. At least 0.</summary>
    public long TombstoneGraceMs { get; init; } = TombstoneGraceMsDefault;

    /// <summary>
    /// The most bytes of one encoded record; -1, the default, for the broker's Limits.RecordBytesMax. At least 1.
    /// See <see cref="RecordBytesMax"/>.
    /// </summary>
    public long MaxRecordBytes { get; init; } = Unlimited;

    /// <summary>The size at which a segment is closed at the latest.</summary>
    public long SegmentBytes { get; init; } = Unlimited;

    /// <summary>The age in milliseconds at which a segment is closed at the latest.</summary>
    public long SegmentMs { get; init; } = Unlimited;

    /// <summary>Milliseconds for which compaction leaves a new record alone.</summary>
    public long CompactionLagMinMs { get; init; }

    /// <summary>Milliseconds within which a new record is compacted, and so removes those that it supersedes.</summary>
    public long CompactionLagMaxMs { get; init; } = Unlimited;

    /// <summary>The uncompacted fraction of a log that starts a compaction; -1 for the broker's setting.</summary>
    public double CompactionDirtyRatio { get; init; } = Unlimited;

    /// <summary>Whether records keep the producer's timestamp or get the broker's.</summary>
    public TimestampType TimestampType { get; init; }

    /// <summary>Milliseconds by which a producer's timestamp may be before the cluster time.</summary>
    public long TimestampBeforeMaxMs { get; init; } = Unlimited;

    /// <summary>Milliseconds by which a producer's timestamp may be after the cluster time.</summary>
    public long TimestampAfterMaxMs { get; init; } = Unlimited;

    /// <summary>How produced values are checked against the schema registry.</summary>
    public SchemaValidation ValueValidation { get; init; }

    /// <summary>The subject that a value's schema must be in.</summary>
    public SubjectStrategy ValueSubject { get; init; }

    /// <summary>How produced keys are checked against the schema registry.</summary>
    public SchemaValidation KeyValidation { get; init; }

    /// <summary>The subject that a key's schema must be in.</summary>
    public SubjectStrategy KeySubject { get; init; }

    /// <summary>Whether records are uploaded to the object store. The retention limits then apply to both tiers together.</summary>
    public bool RemoteStorage { get; init; }

    /// <summary>Whether a tiered topic keeps its objects, but moves no more records from the disks to them.</summary>
    public bool IsTieringOff => RemoteStorage && KafkaValues.Find(KafkaTopicSettings.RemoteCopyDisable) == "true";

    /// <summary>Bytes that each replica keeps on disk of what is uploaded.</summary>
    public long LocalRetentionBytes { get; init; } = Unlimited;

    /// <summary>Milliseconds that an uploaded record stays on disk, from when it was appended.</summary>
    public long LocalRetentionMs { get; init; } = Unlimited;

    /// <summary>
    /// Milliseconds for which a message id is remembered; default five minutes, at most seven days. 0 for not at all.
    /// </summary>
    public long DeduplicationMs { get; init; } = DeduplicationMsDefault;

    /// <summary>How much a partition may hold, and whether beyond that producers are refused, or wait, or its oldest records go.</summary>
    public DepthLimits Depth { get; init; } = DepthLimits.None;

    /// <summary>
    /// Whether it gave up <c>cleanup=acked</c> when records could be freed: some replicas may hold records that others do not. No setting.
    /// </summary>
    public bool WasAcked { get; init; }

    /// <summary>Whether compaction was ever turned off. No setting.</summary>
    public bool WasCompacted { get; init; }

    /// <summary>Whether compaction may have removed records, and different ones on each replica.</summary>
    public bool MayHaveCompacted => WasCompacted || Cleanup.Has(CleanupPolicy.Compact);

    /// <summary>Kafka's hints, and the text of some settings that were given under Kafka's names.</summary>
    public KafkaValues KafkaValues { get; init; } = KafkaValues.Empty;

    /// <summary>Set until a restore finishes. Clients cannot read or write the topic, and retention waits.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>The link that copies into the topic, until its promotion; otherwise empty. Read-only.</summary>
    public string MirrorLink { get; init; } = "";

    /// <summary>The age at which hidden records at the start are deleted, or <see cref="Unlimited"/>.</summary>
    public long HiddenRetentionMs { get; init; } = Unlimited;

    /// <summary>Milliseconds for which <c>cleanup=acked</c> spares a new record; 0 for none.</summary>
    public long AckedRetentionMs { get; init; }

    /// <summary>The name that a retired topic had; empty for any other topic. Read-only.</summary>
    public string RetiredFrom { get; init; } = "";

    /// <summary>Whether the topic was deleted, and is kept under another name only for its subscriptions.</summary>
    public bool IsRetired => RetiredFrom.Length > 0;

    /// <summary>Whether a redrive created it as the queue of a consumer group. It never changes.</summary>
    public bool HoldsRedriven { get; init; }

    /// <summary>Whether no subscription to a pattern gets its records, whatever its name.</summary>
    public bool IsHiddenFromPatterns => IsRetired || HoldsRedriven;

    /// <summary>The topic that this one is a copy of; null if it is none. Read-only.</summary>
    public TopicLineage? Lineage { get; init; }

    /// <summary>The Unix time before which none of its queues is deleted for being idle. Read-only.</summary>
    public long IdleGraceEndMs { get; init; }

    /// <summary>Null unless the topic has grown in key order. Read-only.</summary>
    public TopicSplits? Splits { get; init; }

    public CompactionScope CompactionScope { get; init; }

    /// <summary>Whether Kafka's CreatePartitions grows the topic in key order.</summary>
    public bool OrderedGrowth { get; init; }

    /// <summary>The racks that should lead its partitions, separated by commas; empty for the cluster's.</summary>
    public string LeaderRacks { get; init; } = "";

    /// <summary>Whether only a link writes to the topic.</summary>
    public bool IsMirror => MirrorLink.Length > 0;

    /// <summary>Why the topic was demoted; empty if it is not. A mirror is never demoted. Read-only.</summary>
    public string Demotion { get; init; } = "";

    /// <summary>Whether the topic is kept as it is, because another site has taken it over.</summary>
    public bool IsDemoted => Demotion.Length > 0;

    /// <summary>Whether it refuses clients' writes, delivers no work and deletes no records on its own.</summary>
    public bool IsReadOnly => IsMirror || IsDemoted;

    /// <summary>Whether records go once all subscriptions are done with them.</summary>
    public bool DeletesAcked => Cleanup.Has(CleanupPolicy.Acked);

    /// <summary>Whether old records go at all: by number, size or age, or once they are done.</summary>
    public bool HasRetention =>
        Cleanup.Has(CleanupPolicy.Delete) && (RetentionBytes != Unlimited || RetentionMs != Unlimited || DeletesAcked || Depth.Sheds);

    /// <summary>Whether keys or values are checked against the schema registry.</summary>
    public bool ValidatesSchemas => ValueValidation != SchemaValidation.Off || KeyValidation != SchemaValidation.Off;

    /// <summary>Whether its record size limit is above the default.</summary>
    public bool AllowsLargeRecords => MaxRecordBytes > ProtocolLimits.RecordBytesMax;

    /// <summary>The maximum size of an encoded record of the topic, on a broker with these limits.</summary>
    public int RecordBytesMax(LimitOptions limits) => MaxRecordBytes == Unlimited
        ? limits.RecordBytesMax
        : (int)Math.Min(MaxRecordBytes, Math.Max(limits.RecordBytesMax, ProtocolLimits.LargeRecordBytesMax));

    /// <summary>
    /// Why no new topic is to have it, in words; null where one may. Asked before anything is replicated: topics that were
    /// created by an earlier version have it nevertheless.
    /// </summary>
    public string? RefuseNew() => Cleanup.Has(CleanupPolicy.Compact) && Durability == Durability.Memory
        ? "cleanup=compact cannot be combined with durability=memory, because a power loss could lose a key's latest "
            + "record after compaction has deleted the earlier ones"
        : null;

    /// <summary>
    /// Why a topic that has it can have no subscriptions, nor take their dead letters, in words; null where it can. Part of the
    /// replicated state machine.
    /// </summary>
    /// <remarks>
    /// What is committed in memory only may be lost, and its indexes given to other entries: a lease would then be taken for a
    /// later one, and a dead letter for one that is there already.
    /// </remarks>
    /// <param name="allowsCompaction">For a share group, which skips replaced records as it does in Kafka.</param>
    public string? RefuseQueues(bool allowsCompaction = false) =>
        !allowsCompaction && Cleanup.Has(CleanupPolicy.Compact) ? "cleanup=compact could delete unacknowledged records"
        : Durability == Durability.Memory ? "durability=memory could lose acknowledgements"
        : null;

    /// <summary>What is wrong with it, in words; null when it can be used. Part of the replicated state machine.</summary>
    public string? Refuse() => TopicDescriptors.Table.Refuse(this) ?? RefuseCombination();

    private string? RefuseCombination() => this switch
    {
        { Depth.IsLimited: true } when Cleanup.Has(CleanupPolicy.Compact) =>
            "depth.records, depth.bytes and depth.age cannot be combined with cleanup=compact",
        { Depth.Sheds: true, Cleanup: CleanupPolicy.None } =>
            "overflow=drop-oldest cannot be combined with cleanup=none",
        { CompactionLagMaxMs: not Unlimited } when CompactionLagMinMs > CompactionLagMaxMs =>
            "compaction.lag.min must not exceed compaction.lag.max "
            + "(Kafka clients call them min.compaction.lag.ms and max.compaction.lag.ms)",

        // Kafka keeps its local retention until remote storage is turned on, so that is allowed under its names.
        { RemoteStorage: false, LocalRetentionBytes: not Unlimited }
            when KafkaValues.Find(KafkaTopicSettings.LocalRetentionBytes) is null => NeedsRemoteStorage,
        { RemoteStorage: false, LocalRetentionMs: not Unlimited }
            when KafkaValues.Find(KafkaTopicSettings.LocalRetentionMs) is null => NeedsRemoteStorage,
        { RemoteStorage: true, Durability: Durability.Memory } => "remote.storage cannot be combined with durability=memory",
        { RemoteStorage: true } when Cleanup.Has(CleanupPolicy.Compact) => "remote.storage cannot be combined with cleanup=compact",
        _ => null,
    };
}
