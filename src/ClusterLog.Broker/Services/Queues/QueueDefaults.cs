using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>The settings of a new queue that has its own topic.</summary>
internal static class QueueDefaults
{
    /// <summary>Without a dead-letter topic, it retries forever.</summary>
    public static SubscriptionSettings Apply(SubscriptionSettingsChange change) =>
        change.ApplyTo(string.IsNullOrEmpty(change.DeadLetterTopic) ? new() { FailuresMax = 0 } : new());

    /// <summary>Parses a change. If it needs a dead-letter topic and the queue has none, it gets NAME.dead.</summary>
    /// <param name="existing">Null for a new queue.</param>
    public static SubscriptionSettingsChange Parse(
        string name, IReadOnlyList<KeyValuePair<string, string>> settings, SubscriptionInfo? existing)
    {
        var change = SubscriptionSettingsText.ParseChange(name, settings);
        var after = existing is null ? Apply(change) : change.ApplyTo(existing.Settings);
        var needsTopic = after.FailuresMax != 0 || after.IsParking || after.Policy.DeadLettersDiscards is true;
        var isDecided = after.DeadLetterTopic != "" || change.Named.Contains(SubscriptionDescriptors.DeadLetterTopic);

        // A share group that was refused its topic has a failure limit already, and must still take other changes.
        var wasRefused = existing is { Settings: { AwaitsLetterTopic: true, FailuresMax: not 0 } };
        if (!needsTopic || isDecided || wasRefused || existing?.IsOfLetters is true)
        {
            return change;
        }

        var topic = name + SubscriptionInfo.DeadLetterSuffix;
        return SubscriptionSettingsText.ParseChange(
            name, [.. settings, new(SubscriptionSetting.DeadLetterTopic, topic)]);
    }

    /// <summary>Previews a command, and <see cref="CreateDeadLetterTopicAsync"/> before it.</summary>
    public static void Preview(DryRun run, string name, SubscriptionSettings settings, MetadataCommand command)
    {
        if (settings.DeadLetterTopic == name + SubscriptionInfo.DeadLetterSuffix)
        {
            run.AddDeadLetterTopic(settings.DeadLetterTopic);
        }

        run.Apply(command);
    }

    /// <summary>Creates NAME.dead if it is missing. Any other missing topic is an error.</summary>
    public static async Task CreateDeadLetterTopicAsync(
        ClientServices services, ServiceRequest request, string name, SubscriptionSettings settings, int timeoutMs)
    {
        var topic = name + SubscriptionInfo.DeadLetterSuffix;
        if (settings.DeadLetterTopic == topic && !services.Metadata.Snapshot.Topics.ContainsKey(topic))
        {
            request.Access.CreateTopic(topic);
            await services.MetadataService.MakeDeadLetterTopicAsync(
                subscription: null, topic, services.AdminTimeout(timeoutMs), request.Caller.Closed);
        }
    }
}
