using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>One access rule. A matching deny overrides every allow; without a matching allow, access is denied.</summary>
/// <param name="Principal"><c>User:name</c>, <c>Role:name</c>, or <c>User:*</c> for everyone, including anonymous callers.</param>
/// <param name="ResourceType">The kind of resource.</param>
/// <param name="ResourceName">A name, a prefix, or <c>*</c> for all resources of the type.</param>
/// <param name="Operation">The operation.</param>
[WireRecord]
public sealed partial record AclEntry(
    string Principal, AclResourceType ResourceType, string ResourceName, AclOperation Operation)
{
    /// <summary>Whether <see cref="ResourceName"/> is a prefix.</summary>
    [WireField]
    public bool IsPrefix { get; init; }

    /// <summary>Whether the rule denies instead of allowing.</summary>
    [WireField]
    public bool IsDeny { get; init; }

    /// <summary>
    /// The client IP address to which the rule applies. Default: <c>*</c>, which matches any address.
    /// </summary>
    [WireField]
    public string Host { get; init; } = SecurityNames.Any;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{(IsDeny ? "deny" : "allow")} {Principal} {Operation} on {ResourceType}{(IsPrefix ? " prefix" : "")} '{ResourceName}' from {Host}";
}
