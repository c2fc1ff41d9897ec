using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Finds the topics of a subscription for clients: for those of its workers, and for who is about to create one. Pure.</summary>
internal static class SubscribedTopics
{
    /// <param name="snapshot">The metadata.</param>
    /// <param name="subscription">The name of a subscription, or patterns that one could be to.</param>
    /// <param name="topics">The topics, by name. Of patterns also those that cannot have subscriptions.</param>
    /// <returns>Null where they are found; else UnknownSubscription, or InvalidArgument: the patterns cannot be read.</returns>
    public static BrokerException? TryFind(MetadataSnapshot snapshot, string subscription, out IEnumerable<TopicInfo> topics)
    {
        topics = [];
        if (!TopicName.IsPattern(subscription))
        {
            if (!snapshot.Subscriptions.TryGetValue(subscription, out var known))
            {
                return new BrokerException(
                    ErrorCode.UnknownSubscription,
                    $"Subscription '{PrintableText.Shorten(subscription)}' does not exist.");
            }

            topics = snapshot.TopicsOf(known);
            return null;
        }

        if (TopicPatterns.Refuse(subscription) is { } problem)
        {
            return new BrokerException(
                ErrorCode.InvalidArgument,
                $"The topic pattern '{PrintableText.Shorten(subscription)}' is invalid: {problem}.");
        }

        var patterns = TopicPatterns.Parse(subscription);
        topics = snapshot.Topics.Values.Where(topic => !topic.IsInternal && patterns.Matches(topic.Name))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal);
        return null;
    }
}
