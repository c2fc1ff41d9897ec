using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>Checks that the cluster's feature level allows compressed batches.</summary>
internal static class CompressionCheck
{
    /// <summary>Why the records are to be sent uncompressed, in words; null where the batch may be stored.</summary>
    public static string? Refuse(in RecordBatchHeader header, MetadataSnapshot snapshot) =>
        header.IsCompressed && snapshot.FeatureLevel < FeatureLevel.Compression
            ? $"the cluster's feature level is {snapshot.FeatureLevel}, and compressed batches need "
                + $"{FeatureLevel.Compression}: {FeatureGate.WhoHoldsBack(snapshot, FeatureLevel.Compression)}"
            : null;
}
