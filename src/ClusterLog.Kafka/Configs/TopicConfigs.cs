using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Configs;

/// <summary>Topic settings under Kafka's names. Those that Kafka lacks keep their own.</summary>
/// <remarks>
/// A name or value that Kafka 4 would reject is reported as read-only, although it can be changed. MirrorMaker 2 skips
/// read-only entries, and would otherwise fail to create or update the topic on a Kafka cluster.
/// </remarks>
internal static class TopicConfigs
{
    /// <summary>Names the cluster that a mirror copies, so that a link of that cluster does not copy it back.</summary>
    public const string MirrorOrigin = "mirror.source.cluster";

    private static readonly SettingDescriptor<TopicConfig>[] Own =
        [.. TopicDescriptors.Table.Writable.Where(static setting => setting.Kafka is null)];

    public static ConfigDescription[] Describe(TopicInfo topic, CoreOptions options) =>
    [
        .. from setting in KafkaTopicSettings.All
           let description = Describe(setting, topic, options)
           where description.Source == ConfigSource.Topic
               || setting is { IsRemoved: false, IsConfluent: false, Default: not null }
           select description,
        .. Own.Select(setting => DescribeOwn(setting, topic.Config)),
    ];

    public static ConfigDescription DescribeOrigin(string clusterId) =>
        new(MirrorOrigin, clusterId, ConfigSource.Topic, ConfigType.String) { IsReadOnly = true };

    /// <summary>The same for a CreateTopics response.</summary>
    public static ConfigEntry[] Entries(TopicInfo topic, CoreOptions options) => Array.ConvertAll(
        Describe(topic, options), static one => new ConfigEntry(one.Name, one.Value, one.IsReadOnly, one.Source));

    /// <summary>What applies to a topic that does not have the setting.</summary>
    public static string? DefaultOf(KafkaTopicSetting setting, int replicas, CoreOptions options)
    {
        if (setting.Descriptor is not { } descriptor)
        {
            var isMinInSync = setting.Name == KafkaTopicSettings.MinInSyncReplicas;
            return isMinInSync ? ConfigDescription.Text(KafkaTopicSettings.Majority(replicas)) : setting.Default;
        }

        var effective = new TopicConfig
        {
            SegmentBytes = int.CreateSaturating(options.Storage.SegmentBytesMax),
            CompactionDirtyRatio = options.Compaction.DirtyPercentMin / 100.0,
        };
        return descriptor.FormatForKafka(effective, options.Limits);
    }

    /// <summary>The settings to pass to the service. A null value restores the default.</summary>
    /// <exception cref="KafkaErrorException">A name is unknown, or Kafka would reject a value.</exception>
    public static KeyValuePair<string, string>[] ToSettings(IEnumerable<ConfigValue> configs) =>
    [
        .. from config in configs

           // As in Kafka, deleting an unknown setting does nothing. MirrorMaker deletes all that its source knows.
           where config.Value is not null || IsKnown(config.Name)
           select KeyValuePair.Create(config.Name, ValueOf(config)),
    ];

    private static bool IsKnown(string name) =>
        KafkaTopicSettings.Find(name) is not null || Own.Any(setting => setting.Name == name);

    private static string ValueOf(ConfigValue config)
    {
        var problem = config switch
        {
            _ when !IsKnown(config.Name) => $"Unknown topic setting '{PrintableText.Shorten(config.Name)}'.",
            (var name, { } value) when KafkaTopicSettings.Find(name) is { AcceptsNativeValues: false } setting
                && setting.Values.Refuse(name, value) is { } reason => $"Invalid topic setting: {reason}.",
            _ => null,
        };
        return problem is null
            ? config.Value ?? SettingText.Default
            : throw new KafkaErrorException(KafkaError.InvalidConfig, problem);
    }

    private static ConfigDescription Describe(KafkaTopicSetting setting, TopicInfo topic, CoreOptions options)
    {
        var value = topic.Config.KafkaValues.FindText(setting.Name);
        if (value is null && setting.Descriptor?.Differs(topic.Config, TopicConfig.Default) == true)
        {
            value = setting.Descriptor.FormatForKafka(topic.Config, options.Limits);
        }

        var fallback = DefaultOf(setting, topic.ReplicaCount, options);
        var source = value is null ? ConfigSource.Default : ConfigSource.Topic;
        return new(setting.Name, value ?? fallback, source, setting.Values.Type)
        {
            IsReadOnly = setting.IsRemoved || setting.IsConfluent
                || (value is not null && setting.Values.Normalize(value) is null),
            Documentation = setting.Documentation,
            Fallbacks = [new(setting.BrokerName ?? setting.Name, fallback, ConfigSource.Default)],
        };
    }

    private static ConfigDescription DescribeOwn(SettingDescriptor<TopicConfig> setting, TopicConfig config)
    {
        var source = setting.Differs(config, TopicConfig.Default) ? ConfigSource.Topic : ConfigSource.Default;
        return new(setting.Name, setting.Format(config), source, ConfigType.String)
        {
            IsReadOnly = true,
            Documentation = "A ClusterLog setting. It can be changed, but is marked read-only so that tools do not "
                + "copy it to Kafka.",
            Fallbacks = [new(setting.Name, setting.Format(TopicConfig.Default), ConfigSource.Default)],
        };
    }
}
