using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>The settings that are drawn, with times and sizes that take effect within a run.</summary>
internal static class SettingFeatures
{
    /// <summary>Not a setting, but drawn like one.</summary>
    public const string Partitions = "partitions";

    /// <summary>The run makes the key, and gives the setting its path.</summary>
    public const string EncryptionKey = "Encryption.KeyFile";

    /// <summary>With this setting, librdkafka may store the offsets of transactional topics itself.</summary>
    public const string EmptyMarkers = "Kafka.EmptyMarkers";

    /// <summary>Stands for the lane's topic in a value.</summary>
    public const string TopicPlaceholder = "{topic}";

    private const string Compact = "Topic:cleanup=compact";
    private const string Acked = "Topic:cleanup=acked";
    private const string Tiered = "Topic:remote.storage";
    private const string ShortSegments = "Topic:segment.time";
    private const string Keys = "Trait:Keys";
    private const string KeyOrder = "Queue:order=key";

    public static IReadOnlyList<Feature> OfTopics { get; } =
    [
        Topic(Partitions, 0.6, "2", "3"),
        Topic("cleanup=compact", 0.12) with { Needs = [Keys, ShortSegments, "Topic:compaction.dirty.ratio"] },
        Topic("cleanup=compact,delete", 0.04) with { Needs = [Keys, ShortSegments, "Topic:retention.time"] },
        Topic("cleanup=acked", 0.14),
        Topic("cleanup=none", 0.05),
        Topic("retention.bytes", 0.05, "32KiB", "256KiB"),
        Topic("retention.time", 0.1, "3s", "8s", "1h"),
        Topic("durability=memory", 0.05),
        Topic("tombstone.grace", 0.06, "1s"),
        Topic("max.record.bytes", 0.06, "2KiB"),
        Topic("depth.records", 0.03, "100", "600"),
        Topic("depth.bytes", 0.04, "64KiB"),
        Topic("depth.age", 0.04, "8s"),
        Topic("overflow=hold", 0.04) with { Needs = ["Topic:depth.records"] },
        Topic("overflow=drop-oldest", 0.05) with { Needs = ["Topic:depth.records"] },
        Topic("deduplication.window", 0.06, "1s", "1h"),
        Topic("segment.bytes", 0.1, "128KiB"),
        Topic("segment.time", 0.2, "1s"),
        Topic("remote.storage", 0.03, "true") with { Needs = [ShortSegments] },
        Topic("local.retention.bytes", 0.04, "1KiB") with { Needs = [Tiered] },
        Topic("local.retention.time", 0.04, "1s") with { Needs = [Tiered] },
        Topic("compaction.lag.min", 0.06, "1s"),
        Topic("compaction.lag.max", 0.08, "4s"),
        Topic("compaction.dirty.ratio", 0.03, "0.01"),
        Topic("compaction.scope", 0.04, "topic", "partition") with { Needs = [Compact] },
        Topic("timestamp.type=append", 0.08),
        Topic("timestamp.before.max", 0.06, "1h"),
        Topic("timestamp.after.max", 0.06, "1h"),
        Topic("hidden.retention.time", 0.06, "1s"),
        Topic("retention.acked", 0.04, "3s") with { Needs = [Acked] },
        Topic("ordered.growth", 0.08, "true"),
        Topic("leader.racks", 0.06, "rack-1", "rack-2,rack-3"),
    ];

    public static IReadOnlyList<Feature> OfQueues { get; } =
    [
        Queue(SubscriptionSetting.Lease, 0.15, "1s", "5s"),
        Queue(SubscriptionSetting.FailuresMax, 0.2, "1", "2"),
        Queue("failures.max=0", 0.04),
        Queue("backoff", 0.1, "0", "1s"),
        Queue("backoff.max", 0.08, "2s"),
        Queue("backoff.jitter", 0.08, "0", "300ms"),
        Queue("dead.letter.topic", 0.08, $"{TopicPlaceholder}.letters"),
        Queue("dead.letter.topic=none", 0.06) with { Needs = ["Queue:failures.max=0"] },
        Queue("dead.letter.missing=retry", 0.06),
        Queue("in.flight.max", 0.1, "5", "50"),
        Queue("order=key", 0.25) with { Needs = [Keys] },
        Queue("dead.keys=park", 0.06) with { Needs = [KeyOrder] },
        Queue("key.redelivery=rest", 0.05) with { Needs = [KeyOrder] },
        Queue("priority=weighted", 0.08) with { Needs = ["Trait:Priorities"] },
        Queue("routing.keys", 0.05, "red.*") with { Needs = ["Trait:RoutingKeys"] },
        Queue("filter", 0.08, "color IS NULL OR color = 'red'") with { Needs = ["Trait:Headers"] },
        Queue("depth.records", 0.04, "20", "200"),
        Queue("depth.bytes", 0.05, "16KiB"),
        Queue("depth.age", 0.05, "4s"),
        Queue("overflow=hold", 0.05) with { Needs = ["Queue:depth.records"] },
        Queue("overflow=drop-oldest", 0.06) with { Needs = ["Queue:depth.records"] },
        Queue("ttl", 0.1, "2s", "6s"),
        Queue("discards=dead-letter", 0.25),
        Queue("requeue=offset", 0.1),
        Queue("crash.isolation", 0.1, "false"),
        Queue("paused", 0.05, "true"),
        Queue("retention.acked", 0.06, "3s"),
        Queue("lease.backoff", 0.08, "true"),
    ];

    public static IReadOnlyList<Feature> OfBrokers { get; } =
    [
        Broker("Shards", "1", "4"),
        Broker("Limits.RequestsInFlightPerConnectionMax", "8"),
        Broker("Limits.ProduceWindowBytes", "64 KiB"),
        Broker("Limits.FetchWaitMax", "200 ms"),
        Broker("Limits.QueueRecordsMax", "1000"),
        Broker("Limits.MessageIdsInMemoryMax", "1000"),
        Broker("Topics.OrderedGrowth", "true"),
        Broker("Topics.GrowthQuietTime", "100 ms", "2 s"),
        Broker("Raft.ElectionTicks", "20"),
        Broker("Raft.HeartbeatTicks", "1"),
        Broker("Raft.AppendBytesMax", "1 MiB"),
        Broker("Raft.InflightMessagesMax", "4"),
        Broker("Storage.WalSpareFilesMax", "0"),
        Broker("Storage.UnsyncedBytesMax", "0 B"),
        Broker("Storage.UnsyncedTimeMax", "2 s"),
        Broker("Storage.SegmentBytesMax", "64 KiB"),
        Broker("Storage.SegmentFilesOpenMax", "0", "4"),
        Broker("Storage.SegmentFlushBytes", "8 KiB"),
        Broker("Storage.SegmentFlushInterval", "5 s"),
        Broker("Storage.TailBytesMax", "0 B", "64 KiB"),
        Broker("Storage.ScrubInterval", "2 s"),
        Broker("Storage.CheckpointBytes", "16 KiB"),
        Broker("Storage.CheckpointEntries", "100"),
        Broker("Compaction.Interval", "200 ms"),
        Broker("Compaction.DirtyPercentMin", "1"),
        Broker("Compaction.SegmentAgeMax", "1 s"),
        Broker("Compaction.MapBytesMax", "4 KiB"),
        Broker("Compaction.IndexMemoryBytes", "1 MiB"),
        Broker("Compaction.IndexCheckpointInterval", "2 s"),
        Broker("Replication.CatchUpBytesPerSecondMax", "1 MiB"),
        Broker("Replication.CompressBetweenRacks", "true"),
        Broker("Replication.MovesMax", "2"),
        Broker("Replication.ReplaceAfter", "3 s"),
        Broker("Replication.LeaderRacks", "rack-3"),
        Broker("Replication.AvoidSlowLeaders", "false"),
        Broker("Replication.CompareInterval", "1 s"),
        Broker("Groups.Coordinators", "1"),
        Broker("Groups.KafkaInitialDelay", "0 s"),
        Broker("Groups.KafkaSession", "6 s"),
        Broker("Groups.ParentCommitTimeout", "1 s"),
        Broker("Kafka.CompressFetches", "false"),
        Broker("Kafka.AssumeCodecs", "true"),
        Broker(EmptyMarkers, "true"),
        Broker("Amqp.ConsumerTimeout", "2 s"),
        Broker("TieredStorage.CollectInterval", "1 s"),
        Broker("TieredStorage.UploadsMax", "1"),
        Broker("Audit.Enabled", "true"),
        Broker(EncryptionKey),
    ];

    private static Feature Topic(string name, double chance, params string[] values) =>
        new(FeatureKind.Topic, name, chance, values);

    private static Feature Queue(string name, double chance, params string[] values) =>
        new(FeatureKind.Queue, name, chance, values);

    private static Feature Broker(string name, params string[] values) => new(FeatureKind.Broker, name, 0.25, values);
}
