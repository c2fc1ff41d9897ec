using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A subscription's settings as clients write and read them: pairs of name and value. Pure.</summary>
internal static class SubscriptionSettingsText
{
    /// <summary>Parses and validates a new subscription's settings. Those not named have their defaults.</summary>
    /// <exception cref="BrokerException">InvalidArgument: an unknown or repeated name, or a bad value.</exception>
    public static SubscriptionSettings Parse(string subscription, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var parsed = ParseChange(subscription, settings).ApplyTo(DefaultOf(subscription));
        SubscriptionDescriptors.Table.ThrowIfInvalid(parsed.Refuse());
        return parsed;
    }

    /// <summary>Parses the settings that are to change. The value <c>default</c> resets a setting.</summary>
    /// <inheritdoc cref="Parse" path="/exception"/>
    public static SubscriptionSettingsChange ParseChange(
        string subscription, IReadOnlyList<KeyValuePair<string, string>> settings) =>
        SubscriptionDescriptors.Table.ParseChange<SubscriptionSettingsChange>(settings, DefaultOf(subscription));

    public static IReadOnlyList<KeyValuePair<string, string>> Format(SubscriptionSettings settings) =>
        SubscriptionDescriptors.Table.Format(settings);

    private static SubscriptionSettings DefaultOf(string subscription) =>
        new() { DeadLetterTopic = subscription + SubscriptionInfo.DeadLetterSuffix };
}
