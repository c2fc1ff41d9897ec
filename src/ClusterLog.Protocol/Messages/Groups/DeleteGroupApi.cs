using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a group that has no members, and its offsets.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<DeleteGroupResponse>(26)]
internal sealed partial record DeleteGroupRequest(string Group, int TimeoutMs);

/// <summary>The group is deleted.</summary>
[WireRecord]
internal sealed partial record DeleteGroupResponse;
