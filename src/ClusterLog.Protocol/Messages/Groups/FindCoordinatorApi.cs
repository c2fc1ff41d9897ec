using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Finds the broker that coordinates a consumer group. Any broker answers.</summary>
/// <param name="Group">
/// Follows the rules for topic names. Groups made by <see href="docs/protocols/kafka.md#consumer-groups">Kafka
/// clients</see> may have other names, and can be managed but not joined.
/// </param>
/// <param name="TimeoutMs">How long to wait for the coordinator to have a leader.</param>
[WireRequest<FindCoordinatorResponse>(20, Quota = ApiQuota.Essential)]
internal sealed partial record FindCoordinatorRequest(string Group, int TimeoutMs);

/// <summary>The broker to which requests about the group go.</summary>
/// <param name="Coordinator">The number of the group's coordinator, from 0.</param>
/// <param name="Coordinators">The number of coordinators, fixed per cluster.</param>
/// <param name="LeaderId">The broker that leads the coordinator.</param>
/// <param name="LeaderTerm">Higher is newer.</param>
/// <param name="Host">That broker's client address.</param>
[WireRecord]
internal sealed partial record FindCoordinatorResponse(
    int Coordinator, int Coordinators, int LeaderId, ulong LeaderTerm, string Host, int Port);
