using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <content>Subscriptions to all topics whose names a pattern describes.</content>
internal sealed partial class MetadataState
{
    private static Applied Create(MetadataSnapshot before, CreatePatternSubscriptionCommand command)
    {
        if (FindExisting(before, command.Name, command.CreationId) is { } existing)
        {
            return existing;
        }

        if (RefuseCreation(before, command) is { } problem)
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"Subscription '{command.Name}' to topics '{command.Pattern}' cannot be created: {problem}.");
        }

        var created = new SubscriptionInfo(
            command.Name, command.Pattern, before.Version, command.CreationId, before.NextProducerId, [], command.Settings)
        {
            TopicStarts = command.Starts,
        };
        var max = MetadataLimits.SubscriptionsPerTopicAt(before.FeatureLevel);
        var full = before.Topics.Values.Where(topic =>
            !topic.IsInternal && topic.Subscriptions.Length >= max && created.Includes(topic.Name));
        return full.MinBy(static topic => topic.Name, StringComparer.Ordinal) is { } first
            ? RefuseOneMore(before, first.Name, first.Subscriptions.Length)
            : Add(before, created);
    }

    private static string? RefuseCreation(MetadataSnapshot before, CreatePatternSubscriptionCommand command) =>
        TopicPatterns.Refuse(command.Pattern)
        ?? (command.Starts.Values.Any(static starts => starts.Any(static start => start < 0)) ? "expected offsets of at least 0 to start from" : null)
        ?? RefuseCreation(before, command.Name, command.Settings);

    private static Applied RefuseOneMore(MetadataSnapshot before, string topic, int count) => Refuse(
        before,
        ErrorCode.TooManySubscriptions,
        $"Topic '{topic}' has {count} subscriptions, and may have {DescribeSubscriptionsMax(before)}.");

    private static string DescribeSubscriptionsMax(MetadataSnapshot before) => before.FeatureLevel >= FeatureLevel.WideQueues
        ? $"{MetadataLimits.SubscriptionsPerTopicMax}"
        : $"{MetadataLimits.EarlySubscriptionsPerTopicMax} until the cluster is at feature level {FeatureLevel.WideQueues}";
}
