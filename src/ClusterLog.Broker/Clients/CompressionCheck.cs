using ClusterLog.Broker.Features;
using ClusterLog.Broker.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Compression;

namespace ClusterLog.Broker.Clients;

/// <summary>
/// Whether a batch may be stored compressed as it is. Brokers hand compressed records on without looking into them, save for
/// topics whose settings are about single records; there each replica must be able to.
/// </summary>
internal static class CompressionCheck
{
    /// <summary>Why the records are to be sent uncompressed, in words; null where the batch may be stored.</summary>
    public static string? Refuse(TopicConfig topic, in RecordBatchHeader header, MetadataSnapshot snapshot)
    {
        if (!header.IsCompressed)
        {
            return null;
        }

        if (snapshot.FeatureLevel < FeatureLevel.Compression)
        {
            return $"the cluster's feature level is {snapshot.FeatureLevel}, and compressed batches need "
                + $"{FeatureLevel.Compression}: {FeatureGate.WhoHoldsBack(snapshot, FeatureLevel.Compression)}";
        }

        return LooksInside(topic)
            && RecordCompression.WhyUnavailable(header.Attributes.Compression) is { } missing
                ? $"by the topic's settings its brokers look into the records; {missing}"
                : null;
    }

    private static bool LooksInside(TopicConfig config) =>
        config.Cleanup.Has(CleanupPolicy.Compact) || config.MaxRecordBytes != TopicConfig.Unlimited;
}
