using System.Collections.Immutable;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>
/// Users, ACLs and quotas. Immutable, and replaced only by security commands, so a decision can be cached by reference.
/// User names here have no <c>User:</c> prefix. A role exists while a user or an ACL names it.
/// </summary>
internal sealed record SecuritySnapshot
{
    public static SecuritySnapshot Empty { get; } = new();

    public ImmutableSortedDictionary<string, UserAccount> Users { get; init; } =
        ImmutableSortedDictionary.Create<string, UserAccount>(StringComparer.Ordinal);

    /// <summary>By id. Invariant: each belongs to one of <see cref="Users"/>.</summary>
    public ImmutableSortedDictionary<string, AccessKey> AccessKeys { get; init; } =
        ImmutableSortedDictionary.Create<string, AccessKey>(StringComparer.Ordinal);

    public AclSet Acls { get; init; } = new([]);

    /// <summary>By user; <see cref="SecurityNames.Any"/> holds the default.</summary>
    public ImmutableSortedDictionary<string, Quota> Quotas { get; init; } =
        ImmutableSortedDictionary.Create<string, Quota>(StringComparer.Ordinal);

    /// <summary>The ids of the latest changes, oldest first.</summary>
    public ImmutableArray<long> RecentChanges { get; init; } = [];

    public bool HasAdmin => Users.Values.Any(static user => user.IsAdmin);

    /// <summary>The limits in force for a user. Null and 0 are unlimited.</summary>
    public Quota QuotaOf(string user) => Quotas.GetValueOrDefault(user).Or(Quotas.GetValueOrDefault(SecurityNames.Any));

    public bool IsAdmin(string user) => RolesOf(user).Contains(SecurityNames.Admin);

    /// <summary>Decides access without allocating. Deny rules do not apply to admins. The cluster's name is ignored.</summary>
    public bool Allows(string user, string host, AclResourceType type, string name, AclOperation operation)
    {
        var roles = RolesOf(user);
        return roles.Contains(SecurityNames.Admin) || Acls.Allows(new AclQuery(user, roles, host, operation), type, name);
    }

    /// <summary>Whether the operation is allowed on at least one name of the type. Scans all ACLs.</summary>
    public bool AllowsAny(string user, string host, AclResourceType type, AclOperation operation) =>
        IsAdmin(user) || Acls.AllowsAny(new AclQuery(user, RolesOf(user), host, operation), type);

    /// <summary>Whether the operation is allowed on every possible name with a prefix, which may be empty. Scans all ACLs.</summary>
    public bool AllowsPrefix(string user, string host, AclResourceType type, string prefix, AclOperation operation) =>
        IsAdmin(user) || Acls.AllowsPrefix(new AclQuery(user, RolesOf(user), host, operation), type, prefix);

    private ImmutableArray<string> RolesOf(string user) => Users.TryGetValue(user, out var account) ? account.Roles : [];
}
