using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A topic's settings as clients write and read them: pairs of name and value. Pure.</summary>
internal static class TopicConfigText
{
    /// <summary>Parses and validates a new topic's settings. Those that are not named have their defaults.</summary>
    /// <exception cref="BrokerException">InvalidArgument: an unknown or repeated name, or a bad value.</exception>
    public static TopicConfig Parse(IReadOnlyList<KeyValuePair<string, string>> settings) =>
        ForNewTopic(ParseChange(settings));

    /// <summary>The defaults with this change, validated.</summary>
    /// <inheritdoc cref="Parse" path="/exception"/>
    public static TopicConfig ForNewTopic(TopicConfigChange change)
    {
        var config = change.ApplyTo(TopicConfig.Default);
        TopicDescriptors.Table.ThrowIfInvalid(config.Refuse() ?? config.RefuseNew());
        return config;
    }

    /// <summary>Parses the settings that are to change. The value <c>default</c> resets a setting.</summary>
    /// <inheritdoc cref="Parse" path="/exception"/>
    public static TopicConfigChange ParseChange(IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var table = TopicDescriptors.Table;
        var change = table.ParseChange<TopicConfigChange>(
            settings.Where(static given => FindHint(given.Key) is null).Select(Normalize), TopicConfig.Default);
        foreach (var (name, text) in settings)
        {
            if (FindHint(name) is { } hint)
            {
                var isRepeated = change.Values.KafkaValues.Entries.ContainsKey(hint.Name);
                var isReset = text.Trim().Equals(SettingText.Default, StringComparison.OrdinalIgnoreCase);
                table.ThrowIfInvalid(isRepeated ? $"{hint.Name} is given more than once" : null);
                table.ThrowIfInvalid(isReset ? null : hint.Values.Refuse(hint.Name, text));
                change = change.WithKafkaValue(hint.Name, isReset ? null : text);
            }
        }

        return change;
    }

    /// <summary>The listed settings, followed by the Kafka hints that are set.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Format(TopicConfig config) =>
    [
        .. TopicDescriptors.Table.Format(config),
        .. from entry in config.KafkaValues.Entries
           where FindHint(entry.Key) is not null
           select KeyValuePair.Create(entry.Key, config.KafkaValues.Find(entry.Key) ?? SettingText.Default),
    ];

    /// <exception cref="BrokerException">InvalidArgument: this broker cannot honor a value.</exception>
    public static void RequireSupported(TopicConfig config, CoreOptions options) =>
        TopicDescriptors.Table.RequireSupported(config, options);

    private static KeyValuePair<string, string> Normalize(KeyValuePair<string, string> given) =>
        new(given.Key, KafkaTopicSettings.FindGiven(given.Key)?.Values.Normalize(given.Value) ?? given.Value);

    private static KafkaTopicSetting? FindHint(string name) =>
        KafkaTopicSettings.FindGiven(name) is { Descriptor: null } hint ? hint : null;
}
