using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>The settings of a new queue that has its own topic.</summary>
internal static class QueueDefaults
{
    /// <summary>Without a dead-letter topic, it retries forever.</summary>
    public static SubscriptionSettings Apply(SubscriptionSettingsChange change) =>
        change.ApplyTo(string.IsNullOrEmpty(change.DeadLetterTopic) ? new() { FailuresMax = 0 } : new());
}
