using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>Whether a topic takes a batch whose records say something about their delivery.</summary>
internal static class DeliveryCheck
{
    /// <summary>What is wrong with a batch that was found good as such.</summary>
    public static BatchValidation Check(
        TopicConfig topic, ReadOnlySpan<byte> batch, in RecordBatchHeader header, MetadataSnapshot snapshot)
    {
        if (!header.Attributes.HasDeliveries)
        {
            return BatchValidation.Valid;
        }

        if (snapshot.FeatureLevel < FeatureLevel.Deliveries)
        {
            return new(
                ErrorCode.FeatureLevelTooLow,
                $"the cluster's feature level is {snapshot.FeatureLevel}, and priorities, delays and routing keys need "
                + $"{FeatureLevel.Deliveries}: {FeatureGate.WhoHoldsBack(snapshot, FeatureLevel.Deliveries)}");
        }

        if (snapshot.FeatureLevel < FeatureLevel.QueueControl && DeliveryBlock.MayHaveMessageIds(batch, header))
        {
            return new(
                ErrorCode.FeatureLevelTooLow,
                $"the cluster's feature level is {snapshot.FeatureLevel}, and key hashes and message ids need {FeatureLevel.QueueControl}: "
                + FeatureGate.WhoHoldsBack(snapshot, FeatureLevel.QueueControl));
        }

        if (snapshot.FeatureLevel < FeatureLevel.Gateways && DeliveryBlock.MayHaveMessageIds(batch, header)
            && DeliveryBlock.TryRead(batch, header, out var block, out _) && block.HasExpiries)
        {
            return new(
                ErrorCode.FeatureLevelTooLow,
                $"the cluster's feature level is {snapshot.FeatureLevel}, and expiry times need {FeatureLevel.Gateways}: "
                + FeatureGate.WhoHoldsBack(snapshot, FeatureLevel.Gateways));
        }

        return topic.Cleanup.Has(CleanupPolicy.Compact)
            ? new(
                ErrorCode.InvalidBatch,
                "the topic is compacted, so its records cannot have expiry times, key hashes, message ids, priorities, "
                + "delays or routing keys")
            {
                Limits = new(ForbidsDelivery: true),
            }
            : BatchValidation.Valid;
    }
}
