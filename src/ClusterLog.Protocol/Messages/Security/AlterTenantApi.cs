using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates, updates or deletes a tenant.</summary>
/// <param name="ChangeId">As in AlterSecurity.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterTenantResponse>(124)]
internal sealed partial record AlterTenantRequest(long ChangeId, TenantChange Change, int TimeoutMs);

/// <summary>The change is committed.</summary>
[WireRecord]
internal sealed partial record AlterTenantResponse;
