using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// The features in ApiVersions. None can be changed. Those that are missing, such as transaction.version and
/// streams.version, are at level 0 for clients.
/// </summary>
internal static class KafkaFeatures
{
    /// <summary>Kafka 4.2-IV0, the first level with share groups. UIs show it as the broker's version.</summary>
    private const short MetadataVersion = 28;

    public static ApiVersionsResponse AddTo(ApiVersionsResponse response, MetadataSnapshot snapshot)
    {
        ApiVersionsResponse.Feature[] always =
            [new("metadata.version", MetadataVersion, MetadataVersion), new("group.version", 1, 1)];
        ApiVersionsResponse.Feature[] all = [.. always, new("share.version", 1, 1)];
        return response with
        {
            Supported = all,
            FeaturesEpoch = (long)snapshot.FeatureLevelSince.Value,
            Finalized = snapshot.FeatureLevel >= FeatureLevel.KafkaTools ? all : always,
        };
    }
}
