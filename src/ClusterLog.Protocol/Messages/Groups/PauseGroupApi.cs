using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Pauses or resumes delivery to a group. Safe to repeat.</summary>
/// <param name="IsPaused">False resumes.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<PauseGroupResponse>(180)]
internal sealed partial record PauseGroupRequest(string Group, bool IsPaused, int TimeoutMs);

/// <summary>The change is committed. Members learn of it at their next heartbeat.</summary>
[WireRecord]
internal sealed partial record PauseGroupResponse;
