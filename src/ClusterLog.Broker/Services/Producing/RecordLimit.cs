using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>How large the records of a topic can be.</summary>
internal static class RecordLimit
{
    /// <summary>What a redrive copy's batch may have beyond its original's, mainly for the message id.</summary>
    private const int RedriveOverheadBytes = 128;

    /// <summary>
    /// The broker's limit, or the topic's if that is higher. The topic's waits for the feature level, because older
    /// brokers cannot replicate such records.
    /// </summary>
    public static int Of(TopicConfig config, LimitOptions limits, MetadataSnapshot metadata) =>
        metadata.FeatureLevel >= FeatureLevel.Compatibility
            ? Math.Max(limits.RecordBytesMax, config.RecordBytesMax(limits))
            : limits.RecordBytesMax;

    /// <summary>
    /// Whether a batch is within its topic's limit as it was sent. Its records may then have <see cref="Expanded"/>
    /// bytes. This waits for the feature level, because older brokers cannot hand such records to every reader.
    /// </summary>
    public static bool FitsAsSent(int sentBytes, TopicConfig config, LimitOptions limits, MetadataSnapshot metadata) =>
        metadata.FeatureLevel >= FeatureLevel.KafkaTools && sentBytes <= config.RecordBytesMax(limits);

    /// <summary>The maximum size of a record after decompression.</summary>
    public static int Expanded(LimitOptions limits) =>
        Math.Max(limits.RecordBytesMax, ProtocolLimits.LargeRecordBytesMax);

    /// <summary>
    /// Whether <see cref="FitsAsSent"/> applies to a batch that is to be stored. A front end compresses again, perhaps
    /// less well, and the result must still reach readers without large frames.
    /// </summary>
    /// <param name="sentBytes">Null for native producers, whose limit counts uncompressed records.</param>
    public static bool MayExpand(
        ReadOnlySpan<byte> batch, int? sentBytes, TopicConfig config, LimitOptions limits, MetadataSnapshot metadata) =>
        (sentBytes ?? (IsCompressedRedrive(batch) ? batch.Length - RedriveOverheadBytes : null)) is { } bytes
        && batch.Length <= limits.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax
        && FitsAsSent(bytes, config, limits, metadata);

    // The copy of a dead letter must get back into the topic that took its original.
    private static bool IsCompressedRedrive(ReadOnlySpan<byte> batch) =>
        RecordBatchHeader.TryRead(batch, out var header)
        && header is { IsCompressed: true, RecordCount: 1, Attributes.HasDeliveries: true }
        && RecordBatchValidator.Validate(batch, int.MaxValue).IsValid
        && DeliveryBlock.TryRead(batch, header, out var block, out _)
        && !block.IsEmpty
        && block[0].MessageId.StartsWith(RedriveMessageId.Prefix, StringComparison.Ordinal);
}
