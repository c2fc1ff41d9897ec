using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>Makes changes of settings from "name=value" texts.</summary>
internal static class SettingChanges
{
    public static TopicConfigChange OfTopic(params string[] settings) => TopicConfigText.ParseChange(Split(settings));

    public static SubscriptionSettingsChange OfSubscription(params string[] settings) =>
        SubscriptionSettingsText.ParseChange("s", Split(settings));

    private static KeyValuePair<string, string>[] Split(string[] settings) =>
        [.. settings.Select(setting => setting.Split('=', 2)).Select(parts => KeyValuePair.Create(parts[0], parts[1]))];
}
