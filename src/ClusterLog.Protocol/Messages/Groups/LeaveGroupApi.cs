using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Removes a member from its group, which reassigns its partitions immediately.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<LeaveGroupResponse>(22, Quota = ApiQuota.Essential)]
internal sealed partial record LeaveGroupRequest(string Group, string MemberId, int TimeoutMs);

/// <summary>The member has left.</summary>
[WireRecord]
internal sealed partial record LeaveGroupResponse;
