using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>How large the records of a topic can be.</summary>
internal static class RecordLimit
{
    /// <summary>
    /// The broker's limit, or the topic's if that is higher. The topic's waits for the feature level, because older
    /// brokers cannot replicate such records.
    /// </summary>
    public static int Of(TopicConfig config, LimitOptions limits, MetadataSnapshot metadata) =>
        metadata.FeatureLevel >= FeatureLevel.Compatibility
            ? Math.Max(limits.RecordBytesMax, config.RecordBytesMax(limits))
            : limits.RecordBytesMax;
}
