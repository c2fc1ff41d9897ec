using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The max.record.bytes of a topic that was created with a gateway's queue.</summary>
internal static class GatewayQueueLimits
{
    /// <summary>The kinds of the catalog entries that define such queues.</summary>
    public static IReadOnlyList<string> Kinds { get; } =
        CatalogKinds.NamesOf(static kind => kind.Claim == TopicClaim.Queue);

    /// <summary>The value for a queue with an entry of this kind; null if the topic keeps what it has.</summary>
    public static long? For(string kind, TopicConfig config, int featureLevel, CoreOptions options)
    {
        var brokerMax = options.Limits.RecordBytesMax;
        var wanted = options.QueueRecordBytesOf(kind);
        var isUnset = config.MaxRecordBytes == TopicConfig.Unlimited;
        return isUnset && wanted > brokerMax && featureLevel >= FeatureLevel.Compatibility ? wanted : null;
    }
}
