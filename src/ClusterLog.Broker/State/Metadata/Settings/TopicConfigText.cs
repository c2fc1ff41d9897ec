using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A topic's settings as clients write and read them: pairs of name and value. Pure.</summary>
internal static class TopicConfigText
{
    /// <summary>Parses and validates a new topic's settings. Those that are not named have their defaults.</summary>
    /// <exception cref="BrokerException">InvalidArgument: an unknown or repeated name, or a bad value.</exception>
    public static TopicConfig Parse(IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var config = ParseChange(settings).Values;
        TopicDescriptors.Table.ThrowIfInvalid(config.Refuse() ?? config.RefuseNew());
        return config;
    }

    /// <summary>Parses the settings that are to change. The value <c>default</c> resets a setting.</summary>
    /// <inheritdoc cref="Parse" path="/exception"/>
    public static TopicConfigChange ParseChange(IReadOnlyList<KeyValuePair<string, string>> settings) =>
        TopicDescriptors.Table.ParseChange<TopicConfigChange>(settings, TopicConfig.Default);

    public static IReadOnlyList<KeyValuePair<string, string>> Format(TopicConfig config) =>
        TopicDescriptors.Table.Format(config);

    /// <exception cref="BrokerException">InvalidArgument: this broker cannot honor a value.</exception>
    public static void RequireSupported(TopicConfig config, BrokerOptions options) =>
        TopicDescriptors.Table.RequireSupported(config, options);
}
