using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

internal enum AclPattern : sbyte
{
    Any = 1,
    Match,
    Literal,
    Prefixed,
}

internal enum AclPermission : sbyte
{
    Any = 1,
    Deny,
    Allow,
}

/// <summary>An ACL, or a filter for ACLs in which null and Any match everything. Types and operations have our numbers.</summary>
internal record AclBinding(sbyte Type, string? Name, AclPattern Pattern, string? Principal, string? Host, sbyte Operation, AclPermission Permission)
{
    private const sbyte Any = 1;
    private const string ClusterName = "kafka-cluster";

    public static AclBinding Of(AclEntry acl) => new(
        (sbyte)acl.ResourceType,
        acl.ResourceType == AclResourceType.Cluster ? ClusterName : acl.ResourceName,
        acl.IsPrefix ? AclPattern.Prefixed : AclPattern.Literal,
        acl.Principal,
        AclHost.ToJava(acl.Host),
        (sbyte)acl.Operation,
        acl.IsDeny ? AclPermission.Deny : AclPermission.Allow);

    public AclEntry ToEntry() =>
        this is (_, { } name, AclPattern.Literal or AclPattern.Prefixed, { } principal, { } host, _, AclPermission.Allow or AclPermission.Deny)
            ? new(principal, (AclResourceType)Type, (Type, name) is ((sbyte)AclResourceType.Cluster, ClusterName) ? SecurityNames.Any : name, (AclOperation)Operation)
            {
                IsPrefix = Pattern == AclPattern.Prefixed,
                IsDeny = Permission == AclPermission.Deny,
                Host = AclHost.ToStored(host),
            }
            : throw new KafkaErrorException(KafkaError.InvalidRequest, "An ACL needs a literal or prefixed name, a principal, a host, and allow or deny.");

    public bool Matches(AclBinding acl) =>
        (Type == Any || Type == acl.Type)
        && (Operation == Any || Operation == acl.Operation)
        && (Permission == AclPermission.Any || Permission == acl.Permission)
        && (Principal ?? acl.Principal) == acl.Principal
        && (Host is null || AclHost.ToJava(Host) == acl.Host)
        && (Pattern is AclPattern.Any or AclPattern.Match || Pattern == acl.Pattern)
        && (Name is null || Name == acl.Name || (Pattern == AclPattern.Match && acl.Covers(Name)));

    private bool Covers(string name) => Pattern == AclPattern.Prefixed ? name.StartsWith(Name!, StringComparison.Ordinal) : Name == SecurityNames.Any;
}
