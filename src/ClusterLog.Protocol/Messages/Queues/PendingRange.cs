using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent pending records in the same state.</summary>
/// <param name="Offset">The first record.</param>
/// <param name="Deliveries">How often they were delivered.</param>
/// <param name="DeliveredAtMs">When they were last delivered or claimed.</param>
/// <param name="IsGone">They were trimmed, have expired or were hidden.</param>
/// <param name="Consumer">Their holder. Sent only by ListPending.</param>
[WireRecord]
internal sealed partial record PendingRange(
    long Offset,
    int Count,
    int Deliveries,
    long DeliveredAtMs,
    [WireOptional] bool IsGone = false,
    [WireOptional] string Consumer = "");
