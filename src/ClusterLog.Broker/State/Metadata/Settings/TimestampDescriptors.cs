using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The topic settings for the timestamps of records.</summary>
internal static class TimestampDescriptors
{
    public static readonly Setting<TopicConfig, TimestampType> Type = new(
        TopicSetting.TimestampType,
        new ChoiceType<TimestampType>(("create", TimestampType.Create), ("append", TimestampType.Append)),
        config => config.TimestampType,
        (config, value) => config with { TimestampType = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = new("message.timestamp.type")
        {
            Normalize = text => text switch { "createtime" => "create", "logappendtime" => "append", _ => text },
            Describe = text => text == "append" ? "LogAppendTime" : "CreateTime",
        },
        IsListed = config => config.TimestampType != TimestampType.Create,
    };

    public static readonly Setting<TopicConfig, long> BeforeMax = new(
        TopicSetting.TimestampBeforeMax,
        NumberType.Duration().OrUnlimited(),
        config => config.TimestampBeforeMaxMs,
        (config, value) => config with { TimestampBeforeMaxMs = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = Limit("message.timestamp.before.max.ms"),
        IsListed = config => config.TimestampBeforeMaxMs != TopicConfig.Unlimited,
    };

    public static readonly Setting<TopicConfig, long> AfterMax = new(
        TopicSetting.TimestampAfterMax,
        NumberType.Duration().OrUnlimited(),
        config => config.TimestampAfterMaxMs,
        (config, value) => config with { TimestampAfterMaxMs = value })
    {
        Level = FeatureLevel.KafkaTools,
        Kafka = Limit("message.timestamp.after.max.ms"),
        IsListed = config => config.TimestampAfterMaxMs != TopicConfig.Unlimited,
    };

    private static KafkaSetting Limit(string name) =>
        new(name) { Normalize = KafkaSetting.ForeverAsUnlimited, Unlimited = _ => long.MaxValue };
}
