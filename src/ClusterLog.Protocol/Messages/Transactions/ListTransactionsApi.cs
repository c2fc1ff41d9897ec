using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the transactional ids that the broker coordinates.</summary>
[WireRequest<ListTransactionsResponse>(53)]
internal sealed partial record ListTransactionsRequest;

/// <summary>The transactional ids of the coordinators that the broker leads.</summary>
/// <param name="Coordinators">The number of coordinators; 0 before the first use.</param>
/// <param name="Led">Those that the broker leads.</param>
[WireRecord]
internal sealed partial record ListTransactionsResponse(
    int Coordinators, IReadOnlyList<int> Led, IReadOnlyList<ListedTransaction> Transactions);
