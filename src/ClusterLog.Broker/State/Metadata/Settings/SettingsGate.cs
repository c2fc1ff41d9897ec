namespace ClusterLog.Broker.State.Metadata;

/// <summary>The feature level that settings need, and the setting that needs it.</summary>
internal static class SettingsGate
{
    public static (int Level, string What) Needed(TopicConfig config) => TopicDescriptors.Table.Needed(config);

    public static (int Level, string What) Needed(TopicConfigChange change) => TopicDescriptors.Table.Needed(change);

    public static (int Level, string What) Needed(SubscriptionSettings settings) =>
        SubscriptionDescriptors.Table.Needed(settings);

    public static (int Level, string What) Needed(SubscriptionSettingsChange change) =>
        SubscriptionDescriptors.Table.Needed(change);
}
