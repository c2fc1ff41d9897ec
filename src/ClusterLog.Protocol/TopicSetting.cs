using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol;

/// <summary>
/// The names of the settings with which topics are created, altered and described. Values are text, and the value
/// <c>default</c> resets a setting. For the defaults, see docs/reference/topic-settings.md.
/// </summary>
[WithSummaries]
public static partial class TopicSetting
{
    /// <summary>
    /// How records are removed: <c>delete</c> (by retention), <c>compact</c> (keep each key's latest record and ignore
    /// retention), <c>compact,delete</c> (both), <c>acked</c> (by retention, and once all subscriptions have
    /// acknowledged, dead-lettered or skipped them), or <c>none</c> (never).
    /// </summary>
    public const string Cleanup = "cleanup";

    /// <summary>
    /// Maximum bytes kept per partition replica, such as <c>64MiB</c>, or <c>-1</c> for no limit. <c>0</c> deletes
    /// all records.
    /// </summary>
    public const string RetentionBytes = "retention.bytes";

    /// <summary>
    /// How long a record is kept after it is appended, or after its delivery time if it is delayed, such as
    /// <c>7d</c>, or <c>-1</c> for no limit. <c>0</c> deletes all records.
    /// </summary>
    public const string RetentionTime = "retention.time";

    /// <summary>
    /// When a record is committed: <c>disk</c> (fsynced on a majority) or <c>memory</c> (in memory on a majority).
    /// <c>memory</c> cannot be combined with compaction or subscriptions.
    /// </summary>
    public const string Durability = "durability";

    /// <summary>
    /// How long a tombstone is kept after every replica has removed the records that it deletes. Consumers that
    /// read to the end of the partition within this time see every deletion.
    /// </summary>
    public const string TombstoneGrace = "tombstone.grace";

    /// <summary>
    /// Maximum encoded record size; <c>-1</c> uses the broker's <c>Limits.RecordBytesMax</c>. It can exceed that limit,
    /// up to 17 MiB. A larger record fails its batch with <c>RecordTooLarge</c>, and the .NET producer resends the
    /// rest. The limit does not apply to dead letters or to records that are already stored.
    /// </summary>
    public const string MaxRecordBytes = "max.record.bytes";

    /// <summary>
    /// Maximum size of a segment file, or <c>-1</c> to let the broker choose. Values below the broker's
    /// <c>Storage.SegmentFlushBytes</c> have the effect of that value. Descriptions list it only when it is set.
    /// </summary>
    public const string SegmentBytes = "segment.bytes";

    /// <summary>
    /// How long message ids are kept for deduplication, from <c>0</c> (off) to <c>7d</c>. Increasing it affects only
    /// new records.
    /// </summary>
    public const string DeduplicationWindow = "deduplication.window";

    /// <summary>
    /// Maximum records per partition, or <c>none</c>. Depth limits cannot be combined with <c>compact</c>.
    /// </summary>
    public const string DepthRecords = SubscriptionSetting.DepthRecords;

    /// <summary>Approximate maximum bytes per partition, such as <c>64MiB</c>, or <c>none</c>.</summary>
    public const string DepthBytes = SubscriptionSetting.DepthBytes;

    /// <summary>Maximum age of a partition's oldest record, such as <c>10m</c>, or <c>none</c>.</summary>
    public const string DepthAge = SubscriptionSetting.DepthAge;

    /// <summary>
    /// Action at a depth limit: <c>reject</c> (producers get <c>QueueFull</c> and retry), <c>hold</c> (the produce
    /// request waits for space) or <c>drop-oldest</c> (delete the oldest records).
    /// </summary>
    public const string Overflow = SubscriptionSetting.Overflow;

    /// <summary>
    /// <c>true</c> uploads records to the brokers' object store. It cannot be turned off again, or combined with
    /// <c>compact</c> or <c>memory</c>. Descriptions list it and the local retention settings only when it is on.
    /// <c>remote.log.copy.disable=true</c> stops the uploads.
    /// </summary>
    public const string RemoteStorage = "remote.storage";

    /// <summary>Maximum bytes of uploaded records that each replica keeps on disk, or <c>-1</c> for no limit.</summary>
    public const string LocalRetentionBytes = "local.retention.bytes";

    /// <summary>Age at which an uploaded record is deleted from local disk, or <c>-1</c> for no limit.</summary>
    public const string LocalRetentionTime = "local.retention.time";

    /// <summary>
    /// Age at which a segment file is closed, so that it can be compacted or deleted, or <c>-1</c> to let the broker
    /// choose. Descriptions list it, and the compaction and timestamp settings, only when they are set.
    /// </summary>
    public const string SegmentTime = "segment.time";

    /// <summary>How long compaction leaves a new record alone. It also removes no older record until then.</summary>
    public const string CompactionLagMin = "compaction.lag.min";

    /// <summary>
    /// Time within which every replica removes a value from its segments after it is overwritten or deleted, or
    /// <c>-1</c> for no limit.
    /// </summary>
    public const string CompactionLagMax = "compaction.lag.max";

    /// <summary>
    /// The uncompacted fraction of a partition at which compaction starts, from <c>0</c> to <c>1</c>; <c>-1</c> uses
    /// the broker's <c>Compaction.DirtyPercentMin</c>.
    /// </summary>
    public const string CompactionDirtyRatio = "compaction.dirty.ratio";

    /// <summary>
    /// The timestamp that records get: <c>create</c> (the producer's) or <c>append</c> (the broker's).
    /// </summary>
    public const string TimestampType = "timestamp.type";

    /// <summary>How far in the past a producer's timestamp may be, or <c>-1</c> for no limit.</summary>
    public const string TimestampBeforeMax = "timestamp.before.max";

    /// <summary>How far in the future a producer's timestamp may be, or <c>-1</c> for no limit.</summary>
    public const string TimestampAfterMax = "timestamp.after.max";

    /// <summary>
    /// How produced values are checked against the schema registry: <c>off</c>, <c>id</c> (the schema id must be a
    /// version of the subject) or <c>payload</c> (the data must also match that schema). Descriptions list the schema
    /// settings only when they are set.
    /// </summary>
    public const string SchemaValidation = "schema.validation";

    /// <summary>
    /// The subject that a value's schema must be in: <c>topic</c> (<c>TOPIC-value</c>), <c>record</c> (the full name of
    /// the record type) or <c>topic-record</c> (<c>TOPIC-RECORD</c>).
    /// </summary>
    public const string SchemaSubject = "schema.subject";

    /// <summary>How produced keys are checked: <c>off</c>, <c>id</c> or <c>payload</c>.</summary>
    public const string KeySchemaValidation = "key.schema.validation";

    /// <summary>
    /// The subject that a key's schema must be in: <c>topic</c> (<c>TOPIC-key</c>), <c>record</c> or
    /// <c>topic-record</c>.
    /// </summary>
    public const string KeySchemaSubject = "key.schema.subject";

    /// <summary>
    /// The age at which hidden records at the start of a partition are deleted for all readers, once every
    /// subscription is done with them, or <c>-1</c> to keep them.
    /// </summary>
    public const string HiddenRetentionTime = "hidden.retention.time";

    /// <summary>
    /// With <c>cleanup=acked</c>: how long after it is appended a record is kept even if it is acknowledged, or
    /// <c>none</c>. If set, a topic without subscriptions deletes records at that age. Listed only when it is set.
    /// </summary>
    public const string RetentionAcked = "retention.acked";

    /// <summary>
    /// What a record in a partition that a growth has added replaces: its key's records in that <c>partition</c>, or
    /// also those from before the growth in the rest of the <c>topic</c>. <c>auto</c> works like <c>partition</c>, and
    /// becomes <c>topic</c> if <c>topic grow</c> makes a compacted topic's first growth. Listed only when set.
    /// </summary>
    public const string CompactionScope = "compaction.scope";

    /// <summary>
    /// <c>true</c> makes Kafka's CreatePartitions to a multiple of the count grow the topic in key order. The broker's
    /// <c>Topics.OrderedGrowth</c> does so for all topics. Listed only when it is on.
    /// </summary>
    public const string OrderedGrowth = "ordered.growth";

    /// <summary>
    /// The racks whose brokers lead the topic's partitions whenever they can, separated by commas. <c>none</c> uses the
    /// brokers' <c>Replication.LeaderRacks</c>, and <c>any</c> overrides that. Listed only when it is set.
    /// </summary>
    public const string LeaderRacks = "leader.racks";

    // The CLI cannot ask a broker for its help, so each name is listed here with a hint at its values.
    internal static IReadOnlyList<(string Name, string Hint)> Hints { get; } =
    [
        (Cleanup, "delete, compact, 'compact,delete', acked or none"),
        (RetentionBytes, "per partition, such as 64MiB"),
        (RetentionTime, "such as 7d"),
        (Durability, "disk or memory"),
        (TombstoneGrace, "such as 24h"),
        (MaxRecordBytes, "such as 64KiB"),
        (DepthRecords, "such as 100000"),
        (DepthBytes, "such as 1GiB"),
        (DepthAge, "such as 10m"),
        (Overflow, "reject, hold or drop-oldest"),
        (DeduplicationWindow, "such as 1h"),
        (SegmentBytes, "such as 64MiB"),
        (RemoteStorage, "true or false"),
        (LocalRetentionBytes, "such as 1GiB"),
        (LocalRetentionTime, "such as 1d"),
        (SegmentTime, "such as 1h"),
        (CompactionLagMin, "such as 1h"),
        (CompactionLagMax, "such as 7d"),
        (CompactionDirtyRatio, "such as 0.5"),
        (TimestampType, "create or append"),
        (TimestampBeforeMax, "such as 7d"),
        (TimestampAfterMax, "such as 1h"),
        (SchemaValidation, "off, id or payload"),
        (SchemaSubject, "topic, record or topic-record"),
        (KeySchemaValidation, "off, id or payload"),
        (KeySchemaSubject, "topic, record or topic-record"),
        (HiddenRetentionTime, "such as 1d"),
        (RetentionAcked, "such as 1h"),
        (CompactionScope, "auto, partition or topic"),
        (OrderedGrowth, "true or false"),
        (LeaderRacks, "such as zone-a,zone-b"),
    ];

    /// <summary>All setting names, in the order in which brokers list them.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Hints.Select(static setting => setting.Name)];
}
