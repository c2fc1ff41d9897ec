using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The totals of a subscription in one partition.</summary>
/// <param name="Count">Pending records, including gone ones.</param>
/// <param name="Lowest">The lowest pending offset, or -1.</param>
/// <param name="Highest">The highest pending offset, or -1.</param>
/// <param name="Position">The lowest offset that is still to be delivered.</param>
/// <param name="Lag">Records that are still to be delivered; -1 without <c>listsConsumers</c>.</param>
/// <param name="RecordsRead">A counter of the records that named consumers have received, or -1.</param>
/// <param name="NowMs">The leader's time.</param>
[WireRecord]
internal sealed partial record PendingTotals(
    long Count, long Lowest, long Highest, long Position, long Lag, long RecordsRead, long NowMs);
