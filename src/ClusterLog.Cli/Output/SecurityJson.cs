using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Output;

internal sealed record SecurityChangeJson(string Action, string Name, string? Role = null);

internal sealed record UserListJson(IReadOnlyList<UserDescription> Users);

internal sealed record AccessKeyListJson(IReadOnlyList<AccessKey> AccessKeys);

internal sealed record RoleListJson(IReadOnlyList<RoleJson> Roles);

internal sealed record RoleJson(string Name, IReadOnlyList<string> Users, int Acls);

internal sealed record AclListJson(IReadOnlyList<AclJson> Acls);

internal sealed record AclJson(string Principal, string Permission, string Operation, string ResourceType, string ResourceName, bool Prefix, string Host)
{
    public static AclJson From(AclEntry acl) =>
        new(acl.Principal, acl.IsDeny ? "deny" : "allow", $"{acl.Operation}", $"{acl.ResourceType}", acl.ResourceName, acl.IsPrefix, acl.Host);
}

internal sealed record QuotaListJson(IReadOnlyList<QuotaJson> Quotas);

internal sealed record QuotaJson(string User, Quota Limits);
