using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Spreads each partition over racks, then evens out the brokers' replica counts.</summary>
/// <param name="Execute">False: dry run.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<RebalanceResponse>(17)]
internal sealed partial record RebalanceRequest(bool Execute, int TimeoutMs);

/// <summary>The moves that balance the cluster as it is now.</summary>
/// <param name="Moves">
/// Planned moves by topic and partition, with <c>since</c> and <c>leaderId</c> 0 and no learners.
/// </param>
[WireRecord]
internal sealed partial record RebalanceResponse(IReadOnlyList<MovingPartition> Moves);
