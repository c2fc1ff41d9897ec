using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks a partition's leader which leases have ended. It changes nothing.</summary>
/// <param name="TopicId">The id of the topic that the leases are from.</param>
[WireRequest<CheckLeasesResponse>(243)]
internal sealed partial record CheckLeasesRequest(
    string Subscription, string Topic, int Partition, Guid TopicId, IReadOnlyList<CheckedLease> Leases);

/// <summary>The lease of one record.</summary>
[WireRecord]
internal sealed partial record CheckedLease([WireField(Min = 0, Max = long.MaxValue - 1)] long Offset, ulong Token);

/// <summary>What the leader has applied, which it does not confirm with its followers.</summary>
/// <param name="Ended">The indexes, ascending, of the leases that were settled or have expired.</param>
[WireRecord]
internal sealed partial record CheckLeasesResponse(IReadOnlyList<int> Ended);
