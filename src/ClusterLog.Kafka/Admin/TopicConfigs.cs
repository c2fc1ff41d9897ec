using System.Globalization;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Admin;

/// <summary>Topic settings under Kafka's names. Those that Kafka lacks keep their own.</summary>
internal static class TopicConfigs
{
    public const string CleanupPolicy = "cleanup.policy";

    private const string MinInSync = "min.insync.replicas";

    /// <summary>Settings that are accepted only with the value that describes what the broker does anyway.</summary>
    private static readonly Dictionary<string, string> Fixed = new()
    {
        ["compression.type"] = "producer",
        ["message.timestamp.type"] = "CreateTime",
        ["min.compaction.lag.ms"] = "0",
        ["unclean.leader.election.enable"] = "false",
    };

    private static readonly SettingDescriptor<TopicConfig>[] Settings =
    [
        .. TopicDescriptors.Table.Writable
            .OrderBy(static setting => setting.Kafka is null)
            .ThenBy(static setting => setting.Kafka?.Position),
    ];

    public static string[] KafkaNames { get; } =
        [.. Settings.Where(static setting => setting.Kafka is not null).Select(NameOf)];

    public static ConfigEntry[] Describe(TopicInfo topic, LimitOptions limits) =>
    [
        .. Settings.Select(setting => Describe(setting, topic.Config, limits)),
        .. Fixed.Select(static config => new ConfigEntry(config.Key, config.Value, true, ConfigSource.Default)),
        new(MinInSync, Text(Majority(topic.ReplicaCount)), true, ConfigSource.Default),
    ];

    /// <summary>The settings to pass to the service. A null value restores the default.</summary>
    /// <exception cref="KafkaErrorException">A setting cannot be honoured.</exception>
    public static KeyValuePair<string, string>[] ToSettings(IEnumerable<ConfigValue> configs, int replicas) =>
        [.. configs.Where(config => IsStored(config, replicas)).Select(static config => KeyValuePair.Create(config.Name, config.Value ?? SettingText.Default))];

    public static string CleanupOf(TopicConfig config) => TopicDescriptors.Cleanup.Format(config);

    public static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static bool IsStored(ConfigValue config, int replicas) => config switch
    {
        _ when Settings.Any(setting => NameOf(setting) == config.Name) => true,
        (MinInSync, var value) => value is null || (int.TryParse(value, CultureInfo.InvariantCulture, out var count) && count >= 1 && count <= Majority(replicas))
            ? false
            : throw Refusal(config, $"writes commit on a majority, which is {Majority(replicas)} of {replicas} replicas"),
        _ when Fixed.TryGetValue(config.Name, out var only) => (config.Value ?? only) == only ? false : throw Refusal(config, $"it is always {only}"),
        _ => throw Refusal(config, $"the settings are {string.Join(", ", Settings.Select(NameOf))}"),
    };

    private static ConfigEntry Describe(SettingDescriptor<TopicConfig> setting, TopicConfig config, LimitOptions limits)
    {
        var value = setting.FormatForKafka(config, limits);
        var isDefault = value == setting.FormatForKafka(TopicConfig.Default, limits);
        return new(NameOf(setting), value, false, isDefault ? ConfigSource.Default : ConfigSource.Topic);
    }

    private static string NameOf(SettingDescriptor<TopicConfig> setting) => setting.Kafka?.Name ?? setting.Name;

    private static int Majority(int replicas) => (replicas / 2) + 1;

    private static KafkaErrorException Refusal(ConfigValue config, string reason) => new(
        KafkaError.InvalidConfig,
        $"Topic setting {PrintableText.Shorten($"{config.Name}={config.Value}")} is not supported: {reason}.");
}
