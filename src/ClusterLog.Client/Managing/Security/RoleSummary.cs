using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Managing;

/// <summary>A role, which exists while a user or an ACL names it.</summary>
internal sealed record RoleSummary(string Name, IReadOnlyList<string> Users, int Acls)
{
    public static RoleSummary[] Of(IEnumerable<UserDescription> allUsers, IEnumerable<AclEntry> allAcls)
    {
        var users = allUsers
            .SelectMany(static user => user.Roles, static (user, role) => (Role: role, user.Name))
            .ToLookup(static pair => pair.Role, static pair => pair.Name);
        var acls = allAcls
            .Where(static acl => acl.Principal.StartsWith(SecurityNames.RolePrefix, StringComparison.Ordinal))
            .ToLookup(static acl => acl.Principal[SecurityNames.RolePrefix.Length..]);
        var names = users.Select(static group => group.Key).Append(SecurityNames.Admin).Union(acls.Select(static group => group.Key));
        return [.. names.Order(StringComparer.Ordinal).Select(name => new RoleSummary(name, [.. users[name]], acls[name].Count()))];
    }
}
