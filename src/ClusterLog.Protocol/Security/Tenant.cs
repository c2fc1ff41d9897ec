using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>A tenant: a name prefix with its own administrators and limits.</summary>
/// <param name="Name">The tenant name: 1 to 48 letters, digits, <c>-</c> or <c>_</c>.</param>
/// <param name="Prefix">
/// The name prefix. Resources, users and roles whose names start with it belong to the tenant.
/// </param>
[WireRecord]
public sealed partial record Tenant(string Name, string Prefix)
{
    /// <summary>
    /// The principals that manage the tenant, each <c>User:name</c> or <c>Role:name</c>, in sorted order.
    /// </summary>
    [WireField]
    public IReadOnlyList<string> Administrators { get; init; } = [];

    /// <summary>The tenant's resource limits.</summary>
    [WireField(Inline = true)]
    public TenantLimits Limits { get; init; }
}
