using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Server.Hosting;

/// <summary>Describes a topic to the gateways.</summary>
internal static class LocalTopics
{
    public static LocalTopic Describe(TopicInfo topic, LimitOptions limits)
    {
        var (config, deletes) = (topic.Config, topic.Config.Cleanup.Has(CleanupPolicy.Delete));
        return new(topic.Name, topic.Id, topic.Partitions.Length, config.RecordBytesMax(limits))
        {
            Replicas = topic.ReplicaCount,
            Subscriptions = topic.Subscriptions.Where(one => one.Topic == topic.Name).Select(static one => one.Name),
            IsRestoring = config.IsRestoring,
            HasHiddenRetention = config.HiddenRetentionMs != TopicConfig.Default.HiddenRetentionMs,
            AppliesRetention = deletes,
            HasAppendTime = config.TimestampType == TimestampType.Append,
            RetentionMs = deletes && config.RetentionMs != TopicConfig.Unlimited ? config.RetentionMs : null,
            Growths = [.. config.Splits?.Steps.Select(static step => new LocalGrowth(step.To, step.Offsets)) ?? []],
        };
    }
}
