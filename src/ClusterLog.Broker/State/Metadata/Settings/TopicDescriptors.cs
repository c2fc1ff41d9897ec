using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The topic settings. CONTRIBUTING.md says how to add one.</summary>
internal static class TopicDescriptors
{
    // Kafka's local retention of -2 means the same as the total retention, which applies in any case.
    private const long SameAsTotal = -2;

    private static readonly ChoiceType<bool> Flag = new(("true", true), ("false", false));

    public static readonly Setting<TopicConfig, CleanupPolicy> Cleanup = new(
        TopicSetting.Cleanup,
        new ChoiceType<CleanupPolicy>(
            ("delete", CleanupPolicy.Delete),
            ("compact", CleanupPolicy.Compact),
            ("compact,delete", CleanupPolicy.Compact | CleanupPolicy.Delete),
            ("acked", CleanupPolicy.Acked | CleanupPolicy.Delete),
            (SettingText.None, CleanupPolicy.None))
        {
            Normalize = text =>
                string.Join(',', text.Split(',', StringSplitOptions.TrimEntries).Order(StringComparer.Ordinal)),
        },
        config => config.Cleanup,
        (config, value) => config with { Cleanup = value })
    {
        IsCommon = true,
        Kafka = new("cleanup.policy")
        {
            Normalize = text => text switch
            {
                "" or "[]" => SettingText.None,
                ['[', .. var list, ']'] => list,
                _ => text,
            },
            Describe = text => text == SettingText.None ? "" : text,
        },
        LevelOfValue = value => value == CleanupPolicy.None ? FeatureLevel.KafkaTools
            : value.Has(CleanupPolicy.Acked) ? FeatureLevel.QueueControl
            : FeatureLevel.First,
    };

    public static readonly Setting<TopicConfig, long> RetentionBytes = new(
        TopicSetting.RetentionBytes,
        NumberType.Size(min: 0).OrUnlimited(),
        config => config.RetentionBytes,
        (config, value) => config with { RetentionBytes = value })
    {
        IsCommon = true,
        Kafka = new("retention.bytes") { Normalize = KafkaSetting.NegativeAsUnlimited },
        LevelOfValue = LevelOfRetention,
    };

    public static readonly Setting<TopicConfig, long> RetentionTime = new(
        TopicSetting.RetentionTime,
        NumberType.Duration().OrUnlimited(),
        config => config.RetentionMs,
        (config, value) => config with { RetentionMs = value })
    {
        IsCommon = true,
        Kafka = new("retention.ms") { Normalize = KafkaSetting.ForeverAsUnlimited },
        LevelOfValue = LevelOfRetention,
    };

    public static readonly Setting<TopicConfig, Durability> Durability = new(
        TopicSetting.Durability,
        new ChoiceType<Durability>(("disk", Metadata.Durability.Disk), ("memory", Metadata.Durability.Memory)),
        config => config.Durability,
        (config, value) => config with { Durability = value });

    public static readonly Setting<TopicConfig, long> MaxRecordBytes = new(
        TopicSetting.MaxRecordBytes,
        NumberType.Size(max: int.MaxValue).OrUnlimited(),
        config => config.MaxRecordBytes,
        (config, value) => config with { MaxRecordBytes = value })
    {
        IsCommon = true,
        Level = FeatureLevel.Settings,
        Kafka = new("max.message.bytes")
        {
            // No record fits either limit.
            Normalize = text => text == "0" ? "1" : text,
            Unlimited = limits => limits.RecordBytesMax,
        },
        BrokerRule = (value, options) =>
            Math.Max(options.Limits.RecordBytesMax, ProtocolLimits.LargeRecordBytesMax) is var max && value > max
                ? $"max.record.bytes must be at most {max} bytes, unless the broker's Limits.RecordBytesMax is "
                    + $"higher; found {value} (Kafka clients call it max.message.bytes)"
                : null,
    };

    public static readonly SettingDescriptor<TopicConfig>[] Depth = DepthDescriptors.For<TopicConfig>(
        config => config.Depth, (config, value) => config with { Depth = value }, FeatureLevel.WideQueues);

    public static readonly Setting<TopicConfig, long> DeduplicationWindow = new(
        TopicSetting.DeduplicationWindow,
        NumberType.Duration(max: TopicConfig.DeduplicationMsMax),
        config => config.DeduplicationMs,
        (config, value) => config with { DeduplicationMs = value })
    {
        Level = FeatureLevel.QueueControl,
    };

    public static readonly Setting<TopicConfig, bool> WasAcked = new(
        "was.acked", Flag, config => config.WasAcked, (config, value) => config with { WasAcked = value })
    {
        IsReadOnly = true,
        IsListed = _ => false,
    };

    public static readonly Setting<TopicConfig, long> SegmentBytes = new(
        TopicSetting.SegmentBytes,
        NumberType.Size().OrUnlimited(),
        config => config.SegmentBytes,
        (config, value) => config with { SegmentBytes = value })
    {
        Level = FeatureLevel.Kafka,
        Kafka = new("segment.bytes"),
        IsListed = config => config.SegmentBytes != TopicConfig.Unlimited,
    };

    public static readonly Setting<TopicConfig, bool> RemoteStorage = new(
        TopicSetting.RemoteStorage,
        Flag,
        config => config.RemoteStorage,
        (config, value) => config with { RemoteStorage = value })
    {
        Level = FeatureLevel.ObjectStorage,
        Kafka = new("remote.storage.enable"),
        IsListed = config => config.RemoteStorage,
        ChangeRule = (before, after) => before && !after
            ? "remote.storage cannot be turned off, because some records may exist only in the object store; "
                + "set remote.log.copy.disable=true to stop tiering and keep them readable"
            : null,
        BrokerRule = (value, options) => value && options.TieredStorage.Location.Length == 0
            ? "remote.storage=true needs an object store: set TieredStorage.Location on every broker"
            : null,
    };

    public static readonly Setting<TopicConfig, long> LocalRetentionBytes = new(
        TopicSetting.LocalRetentionBytes,
        NumberType.Size(min: 0).OrUnlimited(),
        config => config.LocalRetentionBytes,
        (config, value) => config with { LocalRetentionBytes = value })
    {
        Level = FeatureLevel.ObjectStorage,
        LevelOfValue = LevelOfRetention,
        Kafka = new("local.retention.bytes")
        {
            Normalize = text => text == "-2" ? "-1" : text,
            Unlimited = _ => SameAsTotal,
        },
        IsListed = config => config.RemoteStorage,
    };

    public static readonly Setting<TopicConfig, long> LocalRetentionTime = new(
        TopicSetting.LocalRetentionTime,
        NumberType.Duration().OrUnlimited(),
        config => config.LocalRetentionMs,
        (config, value) => config with { LocalRetentionMs = value })
    {
        Level = FeatureLevel.ObjectStorage,
        LevelOfValue = LevelOfRetention,
        Kafka = new("local.retention.ms")
        {
            Normalize = text => text == "-2" ? "-1" : KafkaSetting.ForeverAsUnlimited(text),
            Unlimited = _ => SameAsTotal,
        },
        IsListed = config => config.RemoteStorage,
    };

    public static readonly Setting<TopicConfig, bool> Restoring = new(
        "restoring", Flag, config => config.IsRestoring, (config, value) => config with { IsRestoring = value })
    {
        Level = FeatureLevel.ObjectStorage,
        IsReadOnly = true,
        IsListed = config => config.IsRestoring,
    };

    public static readonly Setting<TopicConfig, bool> WasCompacted = new(
        "was.compacted", Flag, config => config.WasCompacted, (config, value) => config with { WasCompacted = value })
    {
        Level = FeatureLevel.KafkaTools,
        IsReadOnly = true,
        IsListed = _ => false,
    };

    public static readonly Setting<TopicConfig, string> MirrorLink = new(
        "mirror.link",
        new TextType(static _ => null),
        config => config.MirrorLink,
        (config, value) => config with { MirrorLink = value })
    {
        Level = FeatureLevel.Links,
        IsReadOnly = true,
        IsListed = config => config.IsMirror,
    };

    public static readonly Setting<TopicConfig, long> HiddenRetentionTime = new(
        TopicSetting.HiddenRetentionTime,
        NumberType.Duration().OrUnlimited(),
        config => config.HiddenRetentionMs,
        (config, value) => config with { HiddenRetentionMs = value })
    {
        Level = FeatureLevel.Streams,
        IsListed = config => config.HiddenRetentionMs != TopicConfig.Unlimited,
    };

    public static readonly Setting<TopicConfig, long> RetentionAcked = new(
        TopicSetting.RetentionAcked,
        NumberType.Duration(min: 1).OrNone(),
        config => config.AckedRetentionMs,
        (config, value) => config with { AckedRetentionMs = value })
    {
        Level = FeatureLevel.Streams,
        IsListed = config => config.AckedRetentionMs > 0,
    };

    public static readonly Setting<TopicConfig, string> RetiredFrom = new(
        RetiredTopics.FormerNameSetting,
        new TextType(static _ => null),
        config => config.RetiredFrom,
        (config, value) => config with { RetiredFrom = value })
    {
        Level = FeatureLevel.Streams,
        IsReadOnly = true,
        IsListed = config => config.IsRetired,
    };

    public static readonly Setting<TopicConfig, bool> HoldsRedriven = new(
        GroupLetters.QueueSetting,
        Flag,
        config => config.HoldsRedriven,
        (config, value) => config with { HoldsRedriven = value })
    {
        Level = FeatureLevel.ExactGrowth,
        IsReadOnly = true,
        IsListed = config => config.HoldsRedriven,
    };

    public static readonly Setting<TopicConfig, string> Demoted = new(
        "demoted",
        new TextType(static _ => null),
        config => config.Demotion,
        (config, value) => config with { Demotion = value })
    {
        Level = FeatureLevel.Failover,
        IsReadOnly = true,
        IsListed = config => config.IsDemoted,
    };

    public static readonly KafkaValuesDescriptor KafkaValues = new();

    /// <summary>The stored layout. A new setting is a new group at the end.</summary>
    public static readonly SettingTable<TopicConfig> Table = new(
        "topic",
        TopicConfig.Default,
        new(Cleanup, RetentionBytes, RetentionTime, Durability, CompactionDescriptors.TombstoneGrace),
        new(MaxRecordBytes),
        new(Depth) { IsNested = true, IsNilIfUnchanged = true },
        new(DeduplicationWindow),
        new(WasAcked),
        new(SegmentBytes),
        new(RemoteStorage, LocalRetentionBytes, LocalRetentionTime),
        new(Restoring),
        new(
            CompactionDescriptors.SegmentTime,
            CompactionDescriptors.LagMin,
            CompactionDescriptors.LagMax,
            CompactionDescriptors.DirtyRatio),
        new(TimestampDescriptors.Type, TimestampDescriptors.BeforeMax, TimestampDescriptors.AfterMax),
        new(WasCompacted),
        new(KafkaValues),
        new(
            SchemaDescriptors.ValueValidation,
            SchemaDescriptors.ValueSubject,
            SchemaDescriptors.KeyValidation,
            SchemaDescriptors.KeySubject),
        new(MirrorLink),
        new(HiddenRetentionTime),
        new(RetentionAcked, RetiredFrom),
        new(Demoted),
        new(CopyDescriptors.Lineage, CopyDescriptors.IdleGraceEnd),
        new(GrowthDescriptors.Splits),
        new(HoldsRedriven),
        new(GrowthDescriptors.Scope, GrowthDescriptors.Ordered),
        new(LeaderRacks.Setting));

    private static int LevelOfRetention(long limit) => limit == 0 ? FeatureLevel.KafkaTools : FeatureLevel.First;
}
