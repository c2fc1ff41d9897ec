using ClusterLog.Protocol;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class SettingInput
{
    public static (string Name, string Value) ForTopic(KeyValuePair<string, string> setting) => Normalize(setting) switch
    {
        ("cleanup.policy", ['[', .. var list, ']']) => (TopicSetting.Cleanup, list),
        ("cleanup.policy", var value) => (TopicSetting.Cleanup, value),

        // Java's Long.MAX_VALUE is a common way to write "forever".
        ("retention.ms", "9223372036854775807") => (TopicSetting.RetentionTime, "-1"),
        ("retention.ms", var value) => (TopicSetting.RetentionTime, InMilliseconds(value)),
        ("delete.retention.ms", var value) => (TopicSetting.TombstoneGrace, InMilliseconds(value)),
        ("max.message.bytes", var value) => (TopicSetting.MaxRecordBytes, value),
        ("remote.storage.enable", var value) => (TopicSetting.RemoteStorage, value),

        // Kafka's -2 means the same as the total retention, which applies in any case.
        (TopicSetting.LocalRetentionBytes, "-2") => (TopicSetting.LocalRetentionBytes, "-1"),
        ("local.retention.ms", "-2" or "9223372036854775807") => (TopicSetting.LocalRetentionTime, "-1"),
        ("local.retention.ms", var value) => (TopicSetting.LocalRetentionTime, InMilliseconds(value)),
        var other => other,
    };

    public static (string Name, string Value) ForSubscription(KeyValuePair<string, string> setting) => Normalize(setting) switch
    {
        ("share.record.lock.duration.ms" or "group.share.record.lock.duration.ms", var value) =>
            (SubscriptionSetting.Lease, InMilliseconds(value)),
        ("share.delivery.count.limit" or "group.share.delivery.count.limit", var value) => (SubscriptionSetting.FailuresMax, value),
        ("share.partition.max.record.locks" or "group.share.partition.max.record.locks", var value) =>
            (SubscriptionSetting.InFlightMax, value),
        var other => other,
    };

    private static (string Name, string Value) Normalize(KeyValuePair<string, string> setting)
    {
        var (name, value) = (setting.Key.Trim().ToLowerInvariant(), setting.Value.Trim());

        // Only keywords are folded: "None" is a valid topic name and routing key, and "1M" must not become "1m".
        var keepsCase = name is SubscriptionSetting.DeadLetterTopic or SubscriptionSetting.RoutingKeys or SubscriptionSetting.Filter
            || value.Any(char.IsAsciiDigit);
        return (name, keepsCase ? value : value.ToLowerInvariant());
    }

    private static string InMilliseconds(string value) => value.Length > 0 && value.All(char.IsAsciiDigit) ? value + "ms" : value;
}
