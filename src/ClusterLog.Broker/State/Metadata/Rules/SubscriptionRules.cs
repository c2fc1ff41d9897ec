using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that create, alter and delete subscriptions.</summary>
internal static class SubscriptionRules
{
    private const string ReliedOn = "a subscription relies on it";

    private const string LettersLoop = "its dead-letter topic must differ from the topic that it consumes";

    public static Applied Create(MetadataSnapshot before, CreateSubscriptionCommand command)
    {
        if (FindExisting(before, command.Name, command.CreationId) is { } existing)
        {
            return existing;
        }

        if (!before.Topics.TryGetValue(command.Topic, out var topic) || topic.IsInternal)
        {
            return RefuseUnknownTopic(before, command.Topic);
        }

        if (command.Settings.ShareGroup is { Length: > 0 } group
            && SubscriptionIndex.Of(topic.Subscriptions).FindOfShareGroup(group) is { } shared)
        {
            return Refuse(
                before,
                ErrorCode.SubscriptionAlreadyExists,
                $"Share group '{group}' already consumes topic '{topic.Name}' through subscription '{shared.Name}'.");
        }

        if (RefuseCreation(before, command, topic) is { } problem)
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"Subscription '{PrintableText.Shorten(command.Name)}' to topic '{topic.Name}' cannot be created: "
                + $"{problem}.");
        }

        if (topic.Subscriptions.Length >= MetadataLimits.SubscriptionsPerTopicAt(before.FeatureLevel))
        {
            return RefuseOneMore(before, topic.Name, topic.Subscriptions.Length);
        }

        return Add(before, new SubscriptionInfo(
            command.Name, topic.Name, before.Version, command.CreationId, before.NextProducerId, command.Starts, command.Settings)
        {
            HasTokensByGroup = before.FeatureLevel >= FeatureLevel.WideQueues,
        });
    }

    public static Applied Create(MetadataSnapshot before, CreatePatternSubscriptionCommand command)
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
                $"Subscription '{PrintableText.Shorten(command.Name)}' to topics "
                + $"'{PrintableText.Shorten(command.Pattern)}' cannot be created: {problem}.");
        }

        var created = new SubscriptionInfo(
            command.Name, command.Pattern, before.Version, command.CreationId, before.NextProducerId, [], command.Settings)
        {
            TopicStarts = command.Starts,
        };
        var max = MetadataLimits.SubscriptionsPerTopicAt(before.FeatureLevel);
        var full = before.Topics.Values.Where(topic =>
            !topic.IsInternal && !topic.Config.HoldsRedriven
            && topic.Subscriptions.Length >= max && created.Includes(topic.Name));
        return full.MinBy(static topic => topic.Name, StringComparer.Ordinal) is { } first
            ? RefuseOneMore(before, first.Name, first.Subscriptions.Length)
            : Add(before, created);
    }

    public static Applied Alter(MetadataSnapshot before, AlterSubscriptionCommand command)
    {
        if (!before.Subscriptions.TryGetValue(command.Name, out var subscription))
        {
            return RefuseUnknownSubscription(before, command.Name);
        }

        // A pattern excludes its dead-letter topic, and the topics that it includes must never change.
        var mayRedirect = before.FeatureLevel >= FeatureLevel.Gateways && subscription.Patterns is null;
        if ((command.Change.RefuseOver(subscription.Settings, mayRedirect) ?? RefuseRedirect(before, subscription, command.Change.DeadLetterTopic)) is { } problem)
        {
            return Refuse(before, ErrorCode.InvalidArgument, $"Subscription '{command.Name}' cannot be altered: {problem}.");
        }

        var settings = command.Change.ApplyTo(subscription.Settings);
        if (settings.DeadLetterTopic != subscription.Settings.DeadLetterTopic
            && before.Subscriptions.GetValueOrDefault(RedriveSubscription.NameOf(command.Name)) is { IsOfLetters: true } redrive
            && redrive.Topic == subscription.Settings.DeadLetterTopic)
        {
            // It tracks the old topic. The next redrive creates it for the new one.
            before = CatalogRules.RemoveOrphans(Delete(before, new(redrive.Name))).Snapshot;
        }

        return Done(settings == subscription.Settings
            ? before
            : before.With(before.Subscriptions.SetItem(subscription.Name, subscription with { Settings = settings })));
    }

    public static Applied Delete(MetadataSnapshot before, DeleteSubscriptionCommand command) =>
        before.Subscriptions.TryGetValue(command.Name, out var subscription)
            ? RetirementRules.DeleteIfUnused(before.With(before.Subscriptions.Remove(command.Name)), subscription.Topic)
            : RefuseUnknownSubscription(before, command.Name);

    /// <summary>Why a topic cannot have settings that others can, in words: it has subscriptions, or takes their dead letters.</summary>
    public static string? RefuseForQueues(MetadataSnapshot before, string topic, TopicConfig config) =>
        config.RefuseQueues() is { } problem && RelyingOn(before, topic, config).Any()
            ? $"{ReliedOn}, and {problem}"
            : null;

    /// <summary>
    /// The subscriptions that keep a topic from getting settings that refuse queues. Some may be repeated.
    /// </summary>
    public static IEnumerable<SubscriptionInfo> RelyingOn(
        MetadataSnapshot snapshot, string topic, TopicConfig config) =>
        (snapshot.Topics.GetValueOrDefault(topic)?.Partitions ?? [])
            .Where(one => snapshot.FeatureLevel >= FeatureLevel.Failover || one.Config.RefuseQueues() is null)
            .SelectMany(static partition => partition.ServedSubscriptions)
            .Where(one => config.RefuseQueues(AllowsCompaction(snapshot, one.Settings)) is not null)
            .Concat(snapshot.Subscriptions.Values.Where(one => one.Settings.DeadLetterTopic == topic));

    public static string DescribeSubscriptionsMax(MetadataSnapshot before) => before.FeatureLevel >= FeatureLevel.WideQueues
        ? $"{MetadataLimits.SubscriptionsPerTopicMax}"
        : $"{MetadataLimits.EarlySubscriptionsPerTopicMax} until the cluster is at feature level {FeatureLevel.WideQueues}";

    /// <summary>The answer where there is a subscription of that name; else null.</summary>
    private static Applied? FindExisting(MetadataSnapshot before, string name, long creationId) =>
        !before.Subscriptions.TryGetValue(name, out var existing) ? null
        : creationId != 0 && existing.CreationId == creationId ? Done(before)
        : Refuse(before, ErrorCode.SubscriptionAlreadyExists, $"Subscription '{name}' already exists.");

    /// <summary>Adds one that lacks nothing but, perhaps, the topic for its dead letters.</summary>
    private static Applied Add(MetadataSnapshot before, SubscriptionInfo created)
    {
        var deadLetters = created.Settings.DeadLetterTopic;
        if (deadLetters.Length > 0 && !before.Topics.ContainsKey(deadLetters))
        {
            return Refuse(
                before,
                ErrorCode.UnknownTopic,
                $"The dead-letter topic '{deadLetters}' does not exist.");
        }

        // An earlier subscription of this name left its redrive progress, which tracks another dead-letter topic.
        if (before.FeatureLevel >= FeatureLevel.Resilience
            && deadLetters.Length > 0
            && before.Subscriptions.GetValueOrDefault(RedriveSubscription.NameOf(created.Name)) is { } redrive
            && redrive is { IsOfLetters: true, Patterns: null }
            && redrive.Topic != deadLetters)
        {
            before = CatalogRules.RemoveOrphans(Delete(before, new(redrive.Name))).Snapshot;
        }

        return Done(before.With(before.Subscriptions.Add(created.Name, created)) with
        {
            NextProducerId = before.NextProducerId + created.ProducerIdCount,
        });
    }

    private static string? RefuseCreation(MetadataSnapshot before, CreatePatternSubscriptionCommand command) =>
        TopicPatterns.Refuse(command.Pattern)
        ?? (command.Starts.Values.Any(static starts => starts.Any(static start => start < 0))
            ? "start offsets must be 0 or more"
            : null)
        ?? RefuseCreation(before, command.Name, command.Settings);

    /// <summary>What is wrong with it, in words; null when the topic can have it.</summary>
    private static string? RefuseCreation(MetadataSnapshot before, CreateSubscriptionCommand command, TopicInfo topic)
    {
        if (command.Starts.Length > topic.Partitions.Length || command.Starts.Any(static start => start < 0))
        {
            return $"expected at most {topic.Partitions.Length} start offsets, each 0 or more; found "
                + $"{command.Starts.Length}, of which the lowest is {command.Starts.Min()}";
        }

        return RefuseCreation(before, command.Name, command.Settings)
            ?? (command.Settings.DeadLetterTopic == topic.Name ? LettersLoop : null)
            ?? RefuseQueues(topic, AllowsCompaction(before, command.Settings));
    }

    /// <summary>What is wrong with a new subscription, whatever it is to.</summary>
    private static string? RefuseCreation(MetadataSnapshot before, string name, SubscriptionSettings settings) =>
        !TopicName.IsValid(name) || InternalTopics.HasUnderscorePrefix(name)
            ? $"its name must have 1 to {ProtocolLimits.TopicNameLengthMax} letters, digits, '.', '_' or '-', and must "
                + "not start with two underscores"
            : settings.Refuse()
                ?? (before.Topics.TryGetValue(settings.DeadLetterTopic, out var deadLetters)
                    ? RefuseDeadLetters(before, deadLetters)
                    : null);

    private static string? RefuseRedirect(MetadataSnapshot before, SubscriptionInfo subscription, string? deadLetters) =>
        string.IsNullOrEmpty(deadLetters) || deadLetters == subscription.Settings.DeadLetterTopic ? null
        : deadLetters == subscription.Topic ? LettersLoop
        : before.Topics.TryGetValue(deadLetters, out var topic) ? RefuseDeadLetters(before, topic)
        : $"dead.letter.topic '{deadLetters}' does not exist";

    // Clusters from before feature level 4 can have such a topic, and older brokers refuse it here.
    private static string? RefuseDeadLetters(MetadataSnapshot before, TopicInfo topic) =>
        before.FeatureLevel < FeatureLevel.KafkaTools && InternalTopics.HasUnderscorePrefix(topic.Name)
            ? $"a dead-letter topic that starts with two underscores needs feature level {FeatureLevel.KafkaTools}"
            : RefuseQueues(topic);

    private static bool AllowsCompaction(MetadataSnapshot before, SubscriptionSettings settings) =>
        settings.ShareGroup.Length > 0 && before.FeatureLevel >= FeatureLevel.Failover;

    private static string? RefuseQueues(TopicInfo topic, bool allowsCompaction = false) =>
        topic.Config.RefuseQueues(allowsCompaction) is { } problem
            ? $"topic '{topic.Name}' does not support subscriptions: {problem}"
        : topic.Partitions.Any(static partition => partition.IsDurabilityPending)
            ? $"topic '{topic.Name}' is still changing to durability=disk"
        : null;

    private static Applied RefuseOneMore(MetadataSnapshot before, string topic, int count) => Refuse(
        before,
        ErrorCode.TooManySubscriptions,
        $"Topic '{topic}' has {count} subscriptions; the limit is {DescribeSubscriptionsMax(before)}.");

    public static Applied RefuseUnknownSubscription(MetadataSnapshot before, string name) =>
        Refuse(before, ErrorCode.UnknownSubscription, $"Subscription '{PrintableText.Shorten(name)}' does not exist.");
}
