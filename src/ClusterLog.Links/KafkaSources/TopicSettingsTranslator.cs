using System.Globalization;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Configs;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Translates a Kafka topic's effective settings. Whatever this cluster refuses is left out with a finding, and never
/// makes the topic delete records earlier than its source does.
/// </summary>
internal sealed class TopicSettingsTranslator(SourceContext context)
{
    private const string Cleanup = "cleanup.policy";

    // Without one of these, our default might delete more. They come first, so that a conflict drops the other setting.
    private static readonly string[] Protective = [Cleanup, "delete.retention.ms", "min.compaction.lag.ms"];

    // Kafka's defaults for these suit its storage, and ours suit ours.
    private static readonly string[] Tuning = ["segment.bytes", "segment.ms", "min.cleanable.dirty.ratio"];

    private static readonly string[] TimestampLimits =
        ["message.timestamp.before.max.ms", "message.timestamp.after.max.ms"];

    // Most topics of a cluster have the same settings.
    private readonly Dictionary<string, (TopicConfig Config, List<string> Problems)> _known = [];

    public TopicConfig Translate(
        string topic, DescribeConfigsResponse.Config[] described, ICollection<LinkFinding> findings)
    {
        var settings = Select(described);
        var key = string.Join('\0', settings.Select(static one => $"{one.Key}\0{one.Value}"));
        if (!_known.TryGetValue(key, out var result))
        {
            _known[key] = result = Translate(settings);
        }

        result.Problems.ForEach(problem => findings.Add(new(FindingSeverity.Warning, "setting", topic, problem)));
        return result.Config;
    }

    private static KeyValuePair<string, string>[] Select(DescribeConfigsResponse.Config[] described)
    {
        var settings = described.Where(IsWanted)
            .DistinctBy(static one => one.Name)
            .ToDictionary(static one => one.Name, static one => one.Value!);

        // Kafka 3.6 split this limit in two, and uses it for those that are not set.
        if (settings.Remove(KafkaTopicSettings.TimestampDifference, out var difference))
        {
            foreach (var name in TimestampLimits)
            {
                var limit = settings.GetValueOrDefault(name, KafkaSetting.Forever);
                settings[name] = limit == KafkaSetting.Forever ? difference : limit;
            }
        }

        return
        [
            .. settings.OrderBy(static one => !Protective.Contains(one.Key))
                .ThenBy(static one => IsLocalRetention(one.Key) || one.Key == KafkaTopicSettings.RemoteCopyDisable)
                .ThenBy(static one => one.Key, StringComparer.Ordinal),
        ];
    }

    private static bool IsLocalRetention(string name) =>
        name is KafkaTopicSettings.LocalRetentionMs or KafkaTopicSettings.LocalRetentionBytes;

    private static bool IsWanted(DescribeConfigsResponse.Config setting) => setting switch
    {
        { Value: null } or { Name: TopicConfigs.MirrorOrigin } => false,

        // These name brokers of the source.
        { Name: "leader.replication.throttled.replicas" or "follower.replication.throttled.replicas" } => false,
        { Source: ConfigSource.Topic } or { Name: KafkaTopicSettings.TimestampDifference } => true,
        { Source: ConfigSource.Default } when Tuning.Contains(setting.Name) => false,
        _ => KafkaTopicSettings.Find(setting.Name)?.Descriptor is not null,
    };

    private (TopicConfig Config, List<string> Problems) Translate(KeyValuePair<string, string>[] settings)
    {
        var (config, problems, keepsAll) = (TopicConfig.Default, new List<string>(), false);
        foreach (var (name, given) in settings)
        {
            if (IsLocalRetention(name) && !config.RemoteStorage)
            {
                continue;
            }

            var value = name == KafkaTopicSettings.MaxMessageBytes ? LimitSize(given, problems) : given;
            if (TryApply(ref config, name, value) is { } reason)
            {
                var isProtective = Protective.Contains(name);
                keepsAll |= isProtective;
                problems.Add($"{KafkaErrorText.Printable($"{name}={value}")} is not copied: {reason}."
                    + (isProtective ? " The topic keeps all records instead." : ""));
            }
        }

        return (keepsAll ? config with { Cleanup = CleanupPolicy.None, Depth = DepthLimits.None } : config, problems);
    }

    private string LimitSize(string text, List<string> problems)
    {
        var max = RecordLimit.Expanded(context.Services.Options.Limits);
        if (!long.TryParse(text, CultureInfo.InvariantCulture, out var bytes) || bytes <= max)
        {
            return text;
        }

        problems.Add($"max.message.bytes={bytes} becomes {max}, the maximum here. A larger record stops the copy.");
        return max.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Returns why the setting is refused, or null.</summary>
    private string? TryApply(ref TopicConfig config, string name, string value)
    {
        if (KafkaTopicSettings.Find(name) is null && TopicDescriptors.Table.Find(name) is null)
        {
            return "ClusterLog has no such setting";
        }

        try
        {
            var changed = TopicConfigText.ParseChange([new(name, value)]).ApplyTo(config);
            TopicConfigText.RequireSupported(changed, context.Services.Options);
            var problem = changed.Refuse() ?? changed.RefuseNew() ?? RefuseForLink(changed);
            config = problem is null ? changed : config;
            return problem;
        }
        catch (BrokerException error)
        {
            return KafkaErrorText.Printable(error.Message.Replace("Invalid topic setting: ", "")).TrimEnd('.');
        }
    }

    private string? RefuseForLink(TopicConfig config)
    {
        var (link, services) = (context.Definition, context.Services);
        if (config.ValidatesSchemas && link is not { CopiesSchemas: true, RegistryUrl.Length: > 0 })
        {
            return "the link copies no schemas, so the promoted topic would refuse every record";
        }

        if (config.IsTieringOff)
        {
            return "the source's history may not fit the disks";
        }

        var usual = Math.Min(services.Options.Topics.ReplicasDefault, services.Metadata.Snapshot.Brokers.Count);
        return MinInSyncRule.Refuse(config, link.Replicas > 0 ? link.Replicas : usual);
    }
}
