using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>The checks that all requests about pending records share.</summary>
internal sealed class PendingLookup(ClientServices services)
{
    /// <summary>Ascending ranges of the offsets that a record can have.</summary>
    public static List<(long First, long End)> ToRanges(IReadOnlyList<long> offsets) =>
        OffsetRanges.Of(offsets.Where(static offset => offset is >= 0 and < long.MaxValue).Order());

    /// <summary>Also finds a subscription that was just created through another broker.</summary>
    /// <exception cref="BrokerException">FeatureLevelTooLow, UnknownSubscription, NotLeader and the like.</exception>
    public async ValueTask<SubscribedPartition> FindAsync(PendingTarget target, bool writes)
    {
        FeatureGate.Require(FeatureLevel.Streams, "using named consumers", services.Metadata);
        var (subscription, topic, partition) = target;
        var refusal = SubscribedPartition.TryFind(services, subscription, topic, partition, out var found, writes);
        if (refusal?.Code is not (ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic))
        {
            return refusal is null ? found : throw refusal;
        }

        return await services.MetadataBarrier.TryPassAsync()
            ? SubscribedPartition.Find(services, subscription, topic, partition, writes)
            : throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
    }
}
