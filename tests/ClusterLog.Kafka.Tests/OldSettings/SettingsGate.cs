using ClusterLog.Broker.Foundation.Features;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class SettingsGate
{
    public static (int Level, string What) Needed(TopicConfig config) => config switch
    {
        { IsRestoring: true } => (FeatureLevel.ObjectStorage, "a restore"),
        { RemoteStorage: true } => (FeatureLevel.ObjectStorage, "tiered storage"),
        { SegmentBytes: not TopicConfig.Unlimited } => (FeatureLevel.Kafka, "segment.bytes"),
        { Depth.Overflow: Overflow.DropOldest } => (FeatureLevel.WideQueues, "overflow=drop-oldest of a topic"),
        { IsOfQueueControl: true } =>
            (FeatureLevel.QueueControl, "limits of depth, cleanup=acked, and deduplication.window"),
        { MaxRecordBytes: not TopicConfig.Unlimited } => (FeatureLevel.Settings, "max.record.bytes"),
        _ => (FeatureLevel.First, string.Empty),
    };

    public static (int Level, string What) Needed(TopicConfigChange change) => change switch
    {
        { HasTiering: true } => (FeatureLevel.ObjectStorage, "tiered storage"),
        { SegmentBytes: not null } => (FeatureLevel.Kafka, "segment.bytes"),
        { Depth.Overflow: Overflow.DropOldest } => (FeatureLevel.WideQueues, "overflow=drop-oldest of a topic"),
        { IsOfQueueControl: true } =>
            (FeatureLevel.QueueControl, "limits of depth, cleanup=acked, and deduplication.window"),
        _ => (FeatureLevel.First, string.Empty),
    };

    public static (int Level, string What) Needed(SubscriptionSettings settings) =>
        Needed(settings.Policy.IsSet, settings.Depth.IsSet, settings.IsWide);

    public static (int Level, string What) Needed(SubscriptionSettingsChange change) =>
        Needed(change.Policy.IsSet, change.Depth is not null, change.IsWide);

    private static (int Level, string What) Needed(bool hasPolicy, bool hasDepth, bool isWide) =>
        hasPolicy ? (FeatureLevel.Gateways, "ttl, discards, requeue, crash.isolation, idle.timeout or auto.delete")
        : hasDepth ? (FeatureLevel.QueueControl, "limits of depth")
        : isWide ? (FeatureLevel.Deliveries, "order, priority, routing.keys, filter and dead.keys of a subscription")
        : (FeatureLevel.First, string.Empty);
}
