using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the tenants that the caller may see.</summary>
/// <param name="Name">One tenant, or empty for all.</param>
[WireRequest<ListTenantsResponse>(125)]
internal sealed partial record ListTenantsRequest(string Name = "");

/// <summary>Tenants with their usage.</summary>
/// <param name="Tenants">By name.</param>
[WireRecord]
internal sealed partial record ListTenantsResponse(IReadOnlyList<TenantDescription> Tenants);
