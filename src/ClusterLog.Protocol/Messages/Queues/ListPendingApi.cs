using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists a partition's pending records and named consumers. Linearizable.</summary>
[WireRequest<ListPendingResponse>(226)]
internal sealed partial record ListPendingRequest(PendingTarget Target, PendingQuery Query);

/// <summary>The state of the subscription in the partition.</summary>
/// <param name="Consumers">By name.</param>
/// <param name="Records">By offset.</param>
[WireRecord]
internal sealed partial record ListPendingResponse(
    PendingTotals Totals, IReadOnlyList<ListedConsumer> Consumers, IReadOnlyList<PendingRange> Records);
