using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The topic settings that say when segments are closed and compacted.</summary>
internal static class CompactionDescriptors
{
    private const long KafkaSegmentMs = 7 * 86_400_000L;

    public static readonly Setting<TopicConfig, long> TombstoneGrace = new(
        TopicSetting.TombstoneGrace,
        NumberType.Duration(),
        config => config.TombstoneGraceMs,
        (config, value) => config with { TombstoneGraceMs = value })
    {
        Kafka = new("delete.retention.ms") { Normalize = KafkaSetting.ForeverAsLongest },
    };

    public static readonly Setting<TopicConfig, long> SegmentTime = new(
        TopicSetting.SegmentTime,
        NumberType.Duration(min: 1).OrUnlimited(),
        config => config.SegmentMs,
        (config, value) => config with { SegmentMs = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = new("segment.ms") { Normalize = KafkaSetting.ForeverAsUnlimited, Unlimited = _ => KafkaSegmentMs },
        IsListed = config => config.SegmentMs != TopicConfig.Unlimited,
    };

    public static readonly Setting<TopicConfig, long> LagMin = new(
        TopicSetting.CompactionLagMin,
        NumberType.Duration(),
        config => config.CompactionLagMinMs,
        (config, value) => config with { CompactionLagMinMs = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = new("min.compaction.lag.ms") { Normalize = KafkaSetting.ForeverAsLongest },
        IsListed = config => config.CompactionLagMinMs > 0,
    };

    public static readonly Setting<TopicConfig, long> LagMax = new(
        TopicSetting.CompactionLagMax,
        NumberType.Duration(min: 1).OrUnlimited(),
        config => config.CompactionLagMaxMs,
        (config, value) => config with { CompactionLagMaxMs = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = new("max.compaction.lag.ms")
        {
            Normalize = KafkaSetting.ForeverAsUnlimited,
            Unlimited = _ => long.MaxValue,
        },
        IsListed = config => config.CompactionLagMaxMs != TopicConfig.Unlimited,
    };

    public static readonly Setting<TopicConfig, double> DirtyRatio = new(
        TopicSetting.CompactionDirtyRatio,
        new RatioType(),
        config => config.CompactionDirtyRatio,
        (config, value) => config with { CompactionDirtyRatio = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = new("min.cleanable.dirty.ratio") { Describe = text => text == "-1" ? "0.5" : text },
        IsListed = config => config.CompactionDirtyRatio >= 0,
    };
}
