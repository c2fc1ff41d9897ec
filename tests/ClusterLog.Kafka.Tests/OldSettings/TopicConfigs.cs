using System.Globalization;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

using ClusterLog.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class TopicConfigs
{
    public const string CleanupPolicy = "cleanup.policy";

    private const string MinInSync = "min.insync.replicas";
    private const long SameAsTotal = -2;

    private static readonly Dictionary<string, string> Fixed = new()
    {
        ["compression.type"] = "producer",
        ["message.timestamp.type"] = "CreateTime",
        ["min.compaction.lag.ms"] = "0",
        ["unclean.leader.election.enable"] = "false",
    };

    private static readonly string[] OwnNames =
    [
        TopicSetting.Durability, TopicSetting.DepthRecords, TopicSetting.DepthBytes, TopicSetting.DepthAge, TopicSetting.Overflow,
        TopicSetting.DeduplicationWindow,
    ];

    public static string[] KafkaNames { get; } = [.. Shared(TopicConfig.Default, 0).Select(static config => config.Name)];

    public static ConfigEntry[] Describe(TopicConfig stored, LimitOptions limits) =>
    [
        .. Writable(stored, limits).Zip(Writable(TopicConfig.Default, limits), static (config, usual) =>
            new ConfigEntry(config.Name, config.Value, false, config == usual ? ConfigSource.Default : ConfigSource.Topic)),
        .. Fixed.Select(static config => new ConfigEntry(config.Key, config.Value, true, ConfigSource.Default)),
        new(MinInSync, Text(Majority(3)), true, ConfigSource.Default),
    ];

    public static KeyValuePair<string, string>[] ToSettings(IEnumerable<ConfigValue> configs, int replicas) =>
        [.. configs.Where(config => IsStored(config, replicas)).Select(static config => KeyValuePair.Create(config.Name, config.Value ?? SettingText.Default))];

    public static string CleanupOf(TopicConfig config) => TopicConfigText.Format(config).First(static one => one.Key == TopicSetting.Cleanup).Value;

    public static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static bool IsStored(ConfigValue config, int replicas) => config switch
    {
        _ when KafkaNames.Contains(config.Name) || OwnNames.Contains(config.Name) => true,
        (MinInSync, var value) => value is null || (int.TryParse(value, CultureInfo.InvariantCulture, out var count) && count >= 1 && count <= Majority(replicas))
            ? false
            : throw Refusal(config, $"writes commit on a majority, which is {Majority(replicas)} of {replicas} replicas"),
        _ when Fixed.TryGetValue(config.Name, out var only) => (config.Value ?? only) == only ? false : throw Refusal(config, $"it is always {only}"),
        _ => throw Refusal(config, $"the settings are {string.Join(", ", KafkaNames.Concat(OwnNames))}"),
    };

    private static ConfigValue[] Shared(TopicConfig config, int recordBytesMax) =>
    [
        new(CleanupPolicy, CleanupOf(config)),
        new("retention.ms", Text(config.RetentionMs)),
        new("retention.bytes", Text(config.RetentionBytes)),
        new("segment.bytes", Text(config.SegmentBytes)),
        new("delete.retention.ms", Text(config.TombstoneGraceMs)),
        new("max.message.bytes", Text(config.MaxRecordBytes == TopicConfig.Unlimited ? recordBytesMax : config.MaxRecordBytes)),
        new("remote.storage.enable", config.RemoteStorage ? "true" : "false"),
        new("local.retention.ms", Text(config.LocalRetentionMs == TopicConfig.Unlimited ? SameAsTotal : config.LocalRetentionMs)),
        new("local.retention.bytes", Text(config.LocalRetentionBytes == TopicConfig.Unlimited ? SameAsTotal : config.LocalRetentionBytes)),
    ];

    private static IEnumerable<ConfigValue> Writable(TopicConfig config, LimitOptions limits) => Shared(config, limits.RecordBytesMax).Concat(
        TopicConfigText.Format(config).Where(static one => OwnNames.Contains(one.Key)).Select(static one => new ConfigValue(one.Key, one.Value)));

    private static int Majority(int replicas) => (replicas / 2) + 1;

    private static KafkaErrorException Refusal(ConfigValue config, string reason) =>
        new(KafkaError.InvalidConfig, $"Topic setting {config.Name}={config.Value} is not supported: {reason}.");
}
