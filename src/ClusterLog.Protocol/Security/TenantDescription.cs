using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>A tenant and its usage.</summary>
/// <param name="Tenant">The tenant.</param>
/// <param name="Usage">The current usage. It can exceed a limit if the limit was lowered.</param>
[WireRecord]
public sealed partial record TenantDescription(Tenant Tenant, [WireField(Inline = true)] TenantUsage Usage);
