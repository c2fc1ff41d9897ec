using System.Collections.Frozen;
using static ClusterLog.Broker.State.Metadata.KafkaValueType;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Every topic setting of Kafka 4.3, those that Kafka 4 removed, and Confluent's for schemas.</summary>
internal static class KafkaTopicSettings
{
    public const string MinInSyncReplicas = "min.insync.replicas";
    public const string MaxMessageBytes = "max.message.bytes";
    public const string Compression = "compression.type";
    public const string LocalRetentionMs = "local.retention.ms";
    public const string LocalRetentionBytes = "local.retention.bytes";
    public const string FlushMessages = "flush.messages";
    public const string FlushMs = "flush.ms";
    public const string RemoteCopyDisable = "remote.log.copy.disable";
    public const string TimestampDifference = "message.timestamp.difference.max.ms";

    private const string Forever = KafkaSetting.Forever;
    private const string Week = "604800000";
    private const string KeepsCodec = "No effect: batches are stored with the producer's codec.";
    private const string AlwaysFlushed = "No effect: records are fsynced before they are acknowledged.";
    private const string AllMovesThrottled = "No effect: the broker's rate limit applies to all new replicas.";
    private const string OwnIndexes = "No effect: the broker sizes its indexes itself.";

    public static IReadOnlyList<KafkaTopicSetting> All { get; } =
    [
        .. Released().Select(static setting => setting with { AcceptsNativeValues = true }),
        .. Records(),
        .. Storage(),
        .. Replication(),
        .. Removed().Select(static setting => setting with { IsRemoved = true }),
        .. Schemas().Select(static setting => setting with { IsConfluent = true, AcceptsNativeValues = true }),
    ];

    private static FrozenDictionary<string, KafkaTopicSetting> ByName { get; } =
        All.ToFrozenDictionary(static setting => setting.Name);

    public static KafkaTopicSetting? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>The setting that a user of any API means by this name, in any case, or null.</summary>
    public static KafkaTopicSetting? FindGiven(string name) => Find(name.Trim().ToLowerInvariant());

    /// <summary>The replicas that must have a record before it is acknowledged.</summary>
    public static int Majority(int replicas) => (replicas / 2) + 1;

    private static KafkaTopicSetting[] Released() =>
    [
        new("cleanup.policy", Policies, "delete", "log.cleanup.policy",
            "How old records are removed: by retention (delete), by key (compact), or both."),
        new("retention.ms", Long(min: -1), Week, "log.retention.ms",
            "How long records are kept, or -1 for no limit."),
        new("retention.bytes", Long(), "-1", "log.retention.bytes",
            "How many bytes each partition keeps, or -1 for no limit."),
        new("segment.bytes", Int(min: 1 << 20), "1073741824", "log.segment.bytes",
            "The maximum size of a segment file."),
        new("delete.retention.ms", Long(min: 0), "86400000", "log.cleaner.delete.retention.ms",
            "How long compaction keeps a tombstone."),
        new(MaxMessageBytes, Int(min: 0), "1048588", "message.max.bytes",
            "The size limit for produced records."),
        new("remote.storage.enable", KafkaValueType.Boolean, "false", null,
            "Whether records are uploaded to the object store."),
        new(LocalRetentionMs, Long(min: -2), "-2", "log.local.retention.ms",
            "How long uploaded records stay on disk, or -2 for as long as retention.ms."),
        new(LocalRetentionBytes, Long(min: -2), "-2", "log.local.retention.bytes",
            "How many uploaded bytes stay on disk, or -2 for as many as retention.bytes."),
    ];

    private static KafkaTopicSetting[] Records() =>
    [
        new("message.timestamp.type", Choice("CreateTime", "LogAppendTime"), "CreateTime",
            "log.message.timestamp.type", "Whether records have the producer's timestamp or the broker's."),
        new("message.timestamp.before.max.ms", Long(min: 0), Forever, "log.message.timestamp.before.max.ms",
            "How far a producer's timestamp may be behind the broker's clock."),
        new("message.timestamp.after.max.ms", Long(min: 0), "3600000", "log.message.timestamp.after.max.ms",
            "How far a producer's timestamp may be ahead of the broker's clock."),
        new("min.compaction.lag.ms", Long(min: 0), "0", "log.cleaner.min.compaction.lag.ms",
            "How long a record is protected from compaction."),
        new("max.compaction.lag.ms", Long(min: 1), Forever, "log.cleaner.max.compaction.lag.ms",
            "How long a record can wait for compaction."),
        new("min.cleanable.dirty.ratio", Ratio, "0.5", "log.cleaner.min.cleanable.ratio",
            "The share of uncompacted bytes at which compaction starts."),
        new(Compression, Choice("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"), "producer",
            Compression, "The codec in which Kafka consumers receive compressed batches. It does not change storage."),
        new("compression.gzip.level", IntOr(-1, min: 1, max: 9), "-1", "compression.gzip.level", KeepsCodec),
        new("compression.lz4.level", Int(min: 1, max: 17), "9", "compression.lz4.level", KeepsCodec),
        new("compression.zstd.level", Int(min: -131_072, max: 22), "3", "compression.zstd.level", KeepsCodec),
    ];

    private static KafkaTopicSetting[] Storage() =>
    [
        new("segment.ms", Long(min: 1), Week, "log.roll.ms", "The age at which a segment is closed."),
        new("segment.jitter.ms", Long(min: 0), "0", "log.roll.jitter.ms",
            "No effect: segments are closed without jitter."),
        new("segment.index.bytes", Int(min: 4), "10485760", "log.index.size.max.bytes", OwnIndexes),
        new("index.interval.bytes", Int(min: 0), "4096", "log.index.interval.bytes", OwnIndexes),
        new("internal.segment.bytes", Int(min: int.MinValue), null, null, "No effect: it exists for Kafka's tests."),
        new("preallocate", KafkaValueType.Boolean, "false", "log.preallocate",
            "No effect: the broker decides how files are allocated."),
        new("file.delete.delay.ms", Long(min: 0), "60000", "log.segment.delete.delay.ms",
            "No effect: the broker decides when removed segments leave the disk."),
        new(FlushMessages, Long(min: 1), Forever, "log.flush.interval.messages", AlwaysFlushed),
        new(FlushMs, Long(min: 0), Forever, "log.flush.interval.ms", AlwaysFlushed),
        new(RemoteCopyDisable, KafkaValueType.Boolean, "false", null,
            "Whether uploads and local retention stop. Uploaded records stay readable until they expire."),
        new("remote.log.delete.on.disable", KafkaValueType.Boolean, "false", null,
            "No effect: only retention, a trim or deleting the topic removes uploaded records."),
    ];

    private static KafkaTopicSetting[] Replication() =>
    [
        new(MinInSyncReplicas, Int(min: 1), "1", MinInSyncReplicas,
            "No effect: every write needs a majority of the replicas."),
        new("unclean.leader.election.enable", KafkaValueType.Boolean, "false", "unclean.leader.election.enable",
            "No effect: only a replica with all committed records can become the leader."),
        new("leader.replication.throttled.replicas", Replicas, "", null, AllMovesThrottled),
        new("follower.replication.throttled.replicas", Replicas, "", null, AllMovesThrottled),
    ];

    private static IEnumerable<KafkaTopicSetting> Schemas()
    {
        var strategies = SchemaDescriptors.StrategyClasses;
        foreach (var part in (string[])["key", "value"])
        {
            yield return new($"confluent.{part}.schema.validation", KafkaValueType.Boolean, "false", null,
                $"Whether a {part} needs the id of a registered schema. 'payload' also checks the data against it.");
            yield return new($"confluent.{part}.subject.name.strategy", Choice(strategies), strategies[0], null,
                $"How the subject of a {part} is named.");
        }
    }

    private static KafkaTopicSetting[] Removed() =>
    [
        new("message.format.version", KafkaValueType.Version, "3.0-IV1", null,
            "No effect: clients always use message format 2."),
        new("message.downconversion.enable", KafkaValueType.Boolean, "true", null,
            "No effect: clients always use message format 2."),
        new(TimestampDifference, Long(min: 0), Forever, null,
            "Replaced by message.timestamp.before.max.ms and message.timestamp.after.max.ms."),
    ];
}
