using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services;

/// <summary>Hides in a subscription's description the topics that the caller may not describe.</summary>
internal static class SubscriptionFilter
{
    private const string NoTopic = "none";

    public static ListedSubscription Apply(NameFilter names, MetadataSnapshot snapshot, ListedSubscription listed) =>
        names.ShowsAll ? listed : listed with
        {
            Topic = TopicName.IsPattern(listed.Topic)
                ? ApplyToPatterns(names, snapshot, listed.Topic)
                : ApplyToTopic(names, listed.Name, listed.Topic),
            Settings = ApplyToSettings(names, listed.Name, listed.Settings),

            // The first place stays, so that clients know that there are dead letters.
            Letters =
            [
                .. listed.Letters
                    .Select(place => place with { Topic = ApplyToTopic(names, listed.Name, place.Topic) })
                    .Where(static (place, index) => index == 0 || place.Topic != NameFilter.Hidden),
            ],
        };

    public static IReadOnlyList<KeyValuePair<string, string>> ApplyToSettings(
        NameFilter names, string subscription, IReadOnlyList<KeyValuePair<string, string>> settings) =>
    [
        .. settings.Select(setting => setting is { Key: SubscriptionSetting.DeadLetterTopic, Value: not NoTopic }
            ? new(setting.Key, ApplyToTopic(names, subscription, setting.Value))
            : setting),
    ];

    /// <summary>A name that follows from the subscription's own reveals nothing.</summary>
    public static string ApplyToTopic(NameFilter names, string subscription, string topic)
    {
        var source = subscription.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal)
            ? subscription[..^RedriveSubscription.Suffix.Length]
            : subscription;
        var isDerived = topic == subscription
            || topic == source + SubscriptionInfo.DeadLetterSuffix
            || topic.StartsWith(source + DeadLetterRoute.BufferMarker, StringComparison.Ordinal);
        return isDerived || names.ShowsTopic(topic) ? topic : NameFilter.Hidden;
    }

    /// <summary>Hides each comma-separated pattern that matches only hidden topics. A pattern stays one.</summary>
    public static string ApplyToPatterns(NameFilter names, MetadataSnapshot snapshot, string patterns)
    {
        return names.ShowsAll || patterns.Length == 0 ? patterns : string.Join(',', patterns.Split(',').Select(Show));

        string Show(string part)
        {
            if (!TopicName.IsPattern(part))
            {
                return names.ShowsTopic(part.Trim()) ? part : NameFilter.Hidden;
            }

            var pattern = TopicPatterns.Refuse(part) is null ? TopicPatterns.Parse(part) : null;
            var matched = snapshot.Topics.Keys.Where(topic => pattern?.Matches(topic) != false).ToList();
            return matched.Count == 0 || matched.Exists(names.ShowsTopic) ? part : NameFilter.Hidden + ".*";
        }
    }
}
