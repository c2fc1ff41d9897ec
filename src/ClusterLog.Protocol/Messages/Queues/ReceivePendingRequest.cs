using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Long-polls for records of a subscription, which become pending for a named consumer. The response's
/// <c>leaseMs</c> and tokens have no meaning.
/// </summary>
/// <param name="Partitions">Partitions that the broker leads, in the order to try.</param>
/// <param name="Consumer">1 to 256 bytes. An unknown consumer is created.</param>
/// <param name="RequestId">
/// Random, and the same in a retry, which then gets the same records. It also ends the wait of an earlier request
/// with this id on this connection; to do only that, send no partitions and no wait. 0: neither.
/// </param>
/// <param name="MaxWaitMs">0: do not wait. Capped by the broker.</param>
/// <param name="MaxRecords">At least 1. Capped by the broker.</param>
/// <param name="MaxBytes">Approximate; the first record is always returned.</param>
/// <param name="AutoAcks">Acknowledge the records before the response is sent.</param>
[WireRequest<ReceiveResponse>(222, Quota = ApiQuota.Fetch)]
internal sealed partial record ReceivePendingRequest(
    string Subscription,
    IReadOnlyList<TopicPartitions> Partitions,
    string Consumer,
    long RequestId,
    int MaxWaitMs,
    int MaxRecords,
    int MaxBytes,
    bool AutoAcks);
