using ClusterLog.Broker.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class TopicConfigText
{
    private const string UnlimitedText = "-1";

    public static TopicConfig Parse(IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var config = ParseChange(settings).ApplyTo(TopicConfig.Default);
        return (config.Refuse() ?? config.RefuseNew()) is { } problem ? throw Refusal($"Of a topic's settings {problem}.") : config;
    }

    public static TopicConfigChange ParseChange(IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var change = new TopicConfigChange();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, given) in settings.Select(SettingInput.ForTopic))
        {
            if (!seen.Add(name))
            {
                throw Refusal($"Each setting of a topic is named once; found '{name}' more often.");
            }

            change = With(change, name, given == SettingText.Default ? DefaultOf(name) : given);
        }

        return change;
    }

    public static IReadOnlyList<KeyValuePair<string, string>> Format(TopicConfig config) =>
    [
        new(TopicSetting.Cleanup, config.Cleanup switch
        {
            CleanupPolicy.Compact => "compact",
            CleanupPolicy.Compact | CleanupPolicy.Delete => "compact,delete",
            CleanupPolicy.Acked | CleanupPolicy.Delete => "acked",
            _ => "delete",
        }),
        new(TopicSetting.RetentionBytes, FormatOrUnlimited(config.RetentionBytes, SettingText.FormatBytes)),
        new(TopicSetting.RetentionTime, FormatOrUnlimited(config.RetentionMs, SettingText.FormatTime)),
        new(TopicSetting.Durability, config.Durability == Durability.Memory ? "memory" : "disk"),
        new(TopicSetting.TombstoneGrace, SettingText.FormatTime(config.TombstoneGraceMs)),
        new(TopicSetting.MaxRecordBytes, FormatOrUnlimited(config.MaxRecordBytes, SettingText.FormatBytes)),
        .. DepthLimitsText.Format(config.Depth),
        new(TopicSetting.DeduplicationWindow, SettingText.FormatTime(config.DeduplicationMs)),
        .. config.SegmentBytes == TopicConfig.Unlimited ? [] : new[] { KeyValuePair.Create(TopicSetting.SegmentBytes, SettingText.FormatBytes(config.SegmentBytes)) },
        .. config.RemoteStorage ? FormatTiering(config) : [],
        .. config.IsRestoring ? new[] { KeyValuePair.Create("restoring", "true") } : [],
    ];

    public static void RequireWithin(long? maxRecordBytes, int limit)
    {
        if (maxRecordBytes > limit)
        {
            throw Refusal(
                $"A topic's setting {TopicSetting.MaxRecordBytes} must be at most {limit} bytes, which is what this broker takes "
                + $"(Limits.RecordBytesMax); found {maxRecordBytes}.");
        }
    }

    public static void RequireStore(bool? remoteStorage, string location)
    {
        if (remoteStorage == true && location.Length == 0)
        {
            throw Refusal($"{TopicSetting.RemoteStorage}=true needs an object store: set TieredStorage.Location on every broker.");
        }
    }

    private static KeyValuePair<string, string>[] FormatTiering(TopicConfig config) =>
    [
        new(TopicSetting.RemoteStorage, config.RemoteStorage ? "true" : "false"),
        new(TopicSetting.LocalRetentionBytes, FormatOrUnlimited(config.LocalRetentionBytes, SettingText.FormatBytes)),
        new(TopicSetting.LocalRetentionTime, FormatOrUnlimited(config.LocalRetentionMs, SettingText.FormatTime)),
    ];

    private static TopicConfigChange With(TopicConfigChange change, string name, string value) => name switch
    {
        TopicSetting.Cleanup => change with { Cleanup = ParseCleanup(value) },
        TopicSetting.RetentionBytes => change with { RetentionBytes = ParseBytes(name, value) },
        TopicSetting.RetentionTime => change with
        {
            RetentionMs = value == UnlimitedText ? TopicConfig.Unlimited : ParseTime(name, value, min: 1, "-1 (for ever) or "),
        },
        TopicSetting.Durability => change with { Durability = ParseDurability(value) },
        TopicSetting.TombstoneGrace => change with { TombstoneGraceMs = ParseTime(name, value, min: 0, "") },
        TopicSetting.MaxRecordBytes => change with { MaxRecordBytes = ParseBytes(name, value) },
        TopicSetting.SegmentBytes => change with { SegmentBytes = ParseBytes(name, value) },
        TopicSetting.RemoteStorage => change with { RemoteStorage = bool.TryParse(value, out var isOn) ? isOn : throw Refused(name, "true or false", value) },
        TopicSetting.LocalRetentionBytes => change with { LocalRetentionBytes = ParseBytes(name, value) },
        TopicSetting.LocalRetentionTime => change with
        {
            LocalRetentionMs = value == UnlimitedText ? TopicConfig.Unlimited : ParseTime(name, value, min: 1, "-1 (no limit) or "),
        },
        TopicSetting.DeduplicationWindow => change with { DeduplicationMs = ParseTime(name, value, min: 0, "") },
        _ => DepthLimitsText.With(change.Depth, name, value, expected => Refused(name, expected, value)) is { } depth
            ? change with { Depth = depth }
            : throw Refusal($"A topic has the settings {string.Join(", ", TopicSetting.All)}; found '{name}'."),
    };

    // An unknown name is refused whatever its value.
    public static string DefaultOf(string name) =>
        Format(TopicConfig.Default).Concat(FormatTiering(TopicConfig.Default)).FirstOrDefault(setting => setting.Key == name).Value ?? UnlimitedText;

    private static CleanupPolicy ParseCleanup(string value)
    {
        if (value == "acked")
        {
            return CleanupPolicy.Delete | CleanupPolicy.Acked;
        }

        var policy = CleanupPolicy.None;
        foreach (var part in value.Split(','))
        {
            var one = part.Trim() switch
            {
                "delete" => CleanupPolicy.Delete,
                "compact" => CleanupPolicy.Compact,
                _ => CleanupPolicy.None,
            };
            if (one == CleanupPolicy.None || policy.HasFlag(one))
            {
                throw Refused(TopicSetting.Cleanup, "delete, compact, compact,delete, or acked", value);
            }

            policy |= one;
        }

        return policy;
    }

    private static Durability ParseDurability(string value) => value switch
    {
        "disk" => Durability.Disk,
        "memory" => Durability.Memory,
        _ => throw Refused(TopicSetting.Durability, "disk or memory", value),
    };

    private static long ParseBytes(string name, string value) =>
        value == UnlimitedText ? TopicConfig.Unlimited
        : SizeParser.TryParse(value, out var bytes) && bytes >= 1 ? bytes
        : throw Refused(name, "-1 (no limit) or bytes, such as 1073741824, 10MB or 64MiB, at least 1", value);

    private static long ParseTime(string name, string value, long min, string besides) =>
        SettingText.TryParseTime(value, out var milliseconds) && milliseconds >= min
            ? milliseconds
            : throw Refused(
                name, $"{besides}a time, such as 7d, 36h, 90m, 30s or 500ms, at least {min} ms{DurationParser.NoteFor(value)}", value);

    private static string FormatOrUnlimited(long value, Func<long, string> format) =>
        value == TopicConfig.Unlimited ? UnlimitedText : format(value);

    private static BrokerException Refused(string name, string expected, string found) =>
        Refusal($"A topic's setting {name} must be {expected}; found '{found}'.");

    private static BrokerException Refusal(string message) => new(ErrorCode.InvalidArgument, message);
}
