using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// The features in ApiVersions. None can be changed. Those that are missing, such as streams.version, are
/// at level 0 for clients.
/// </summary>
internal static class KafkaFeatures
{
    /// <summary>Kafka 4.2-IV0, the first level with share groups. UIs show it as the broker's version.</summary>
    private const short MetadataVersion = 28;

    public static ApiVersionsResponse AddTo(ApiVersionsResponse response, MetadataSnapshot snapshot)
    {
        (ApiVersionsResponse.Feature Feature, int Level)[] all =
        [
            (new("metadata.version", MetadataVersion, MetadataVersion), FeatureLevel.First),
            (new("group.version", 1, 1), FeatureLevel.First),
            (new("share.version", 1, 1), FeatureLevel.KafkaTools),
            (new("transaction.version", 2, 2), FeatureLevel.Failover),
        ];
        return response with
        {
            Supported = [.. all.Select(static one => one.Feature)],
            FeaturesEpoch = (long)snapshot.FeatureLevelSince.Value,
            Finalized = [.. all.Where(one => snapshot.FeatureLevel >= one.Level).Select(static one => one.Feature)],
        };
    }
}
