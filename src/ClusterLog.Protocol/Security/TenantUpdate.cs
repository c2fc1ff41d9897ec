using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>
/// Changes to a tenant's settings. A null property keeps the current value, and a limit of 0 is unlimited.
/// </summary>
public sealed record TenantUpdate
{
    /// <summary>
    /// The new list of administrators, which replaces the current one: up to 32 principals, each <c>User:name</c> or
    /// <c>Role:name</c>.
    /// </summary>
    [WireField]
    public IReadOnlyList<string>? Administrators { get; init; }

    /// <summary>The limit on the bytes of records that are not deleted, counting every replica.</summary>
    [WireField]
    public long? StoredBytes { get; init; }

    /// <summary>The limit on partitions.</summary>
    [WireField]
    public long? Partitions { get; init; }

    /// <summary>The limit on <see cref="TenantLimits.Definitions"/>.</summary>
    [WireField]
    public long? Definitions { get; init; }
}
