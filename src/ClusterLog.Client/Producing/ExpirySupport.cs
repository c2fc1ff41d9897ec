using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Keeps expiry times from brokers that predate them, which would store the records and never expire them.
/// </summary>
internal static class ExpirySupport
{
    /// <summary>
    /// The error that a newer broker gives below the required feature level; null if the batch may be sent.
    /// </summary>
    public static ClusterLogException? Refuse(BrokerConnection connection, ReadOnlySpan<byte> batch) =>
        HasExpiries(batch) && !connection.Serves<CreateQueueRequest>()
            ? new ClusterLogException(
                ErrorCode.FeatureLevelTooLow,
                $"Broker {connection.Handshake.BrokerId} is too old for records with an expiry time. Upgrade it.")
            : null;

    private static bool HasExpiries(ReadOnlySpan<byte> batch) =>
        RecordBatchHeader.TryRead(batch, out var header)
        && DeliveryBlock.MayHaveMessageIds(batch, header)
        && DeliveryBlock.TryRead(batch, header, out var block, out _)
        && block.HasExpiries;
}
